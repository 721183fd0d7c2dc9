#include "scheduling/plugins/node_resources_fit/node_resources_fit_args.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "kubeapi/label_syntax.h"
#include "kubeapi/resources.h"

namespace stowage::scheduling {
namespace {

using config::ObjectReader;
using config::YamlNode;
using Strategy = NodeResourcesFitArgs::Strategy;

constexpr std::string_view kStrategies =
    "LeastAllocated, MostAllocated or RequestedToCapacityRatio";

std::string_view textOf(Strategy strategy) {
  switch (strategy) {
    case Strategy::kMostAllocated:
      return "MostAllocated";
    case Strategy::kRequestedToCapacityRatio:
      return "RequestedToCapacityRatio";
    case Strategy::kLeastAllocated:
      break;
  }
  return "LeastAllocated";
}

void readIgnored(ObjectReader& reader, NodeResourcesFitArgs& args) {
  reader.texts("ignoredResources", args.ignored_resources);
  for (const std::string& name : args.ignored_resources) {
    if (kubeapi::isLabelKey(name)) continue;
    reader.problem("ignoredResources",
                   fmt::format("{} is not a resource name", config::quoted(name)),
                   "give names such as example.com/device");
  }
  reader.texts("ignoredResourceGroups", args.ignored_resource_groups);
  for (const std::string& group : args.ignored_resource_groups) {
    if (group.find('/') != std::string::npos) {
      reader.problem("ignoredResourceGroups",
                     fmt::format("{} contains a slash", config::quoted(group)),
                     "give the part before the slash");
    } else if (!kubeapi::isLabelKey(group)) {
      reader.problem("ignoredResourceGroups",
                     fmt::format("{} is not a resource group name", config::quoted(group)),
                     "give names such as example.com");
    }
  }
}

void readRatio(ObjectReader& strategy, bool wanted, NodeResourcesFitArgs& args) {
  const YamlNode* node = strategy.object("requestedToCapacityRatio");
  if (node == nullptr) {
    // If the field exists with the wrong type, object() has already reported that.
    if (wanted && strategy.any("requestedToCapacityRatio") == nullptr) {
      strategy.problem("requestedToCapacityRatio", "is missing",
                       "must be specified when type is RequestedToCapacityRatio");
    }
    return;
  }
  ObjectReader ratio(*node, strategy.pathOf("requestedToCapacityRatio"), strategy.problems());
  args.shape = readShape(ratio);
  if (args.shape.empty()) {
    ratio.problem("shape", "is missing", "at least one point must be specified");
  }
  ratio.finish();
  if (!wanted) {
    strategy.problem("requestedToCapacityRatio", "is given",
                     "leave it out when type is not RequestedToCapacityRatio");
  }
}

void readStrategy(ObjectReader& reader, NodeResourcesFitArgs& args) {
  const YamlNode* node = reader.object("scoringStrategy");
  if (node == nullptr) return;
  ObjectReader strategy(*node, reader.pathOf("scoringStrategy"), reader.problems());
  std::string type;
  strategy.choice("type", type,
                  {"LeastAllocated", "MostAllocated", "RequestedToCapacityRatio", ""});
  if (strategy.any("type") == nullptr) {
    strategy.problem("type", "is missing", fmt::format("give {}", kStrategies));
  } else if (type == "LeastAllocated") {
    args.strategy = Strategy::kLeastAllocated;
  } else if (type == "MostAllocated") {
    args.strategy = Strategy::kMostAllocated;
  } else if (type == "RequestedToCapacityRatio") {
    args.strategy = Strategy::kRequestedToCapacityRatio;
  }
  readResources(strategy, {.max_weight = 100, .unique = false}, args.resources);
  readRatio(strategy, args.strategy == Strategy::kRequestedToCapacityRatio, args);
  strategy.finish();
}

}  // namespace

void NodeResourcesFitArgs::read(ObjectReader& reader) {
  readIgnored(reader, *this);
  readStrategy(reader, *this);
}

void NodeResourcesFitArgs::write(config::YamlWriter& out) const {
  out.texts(0, "ignoredResources", ignored_resources);
  out.texts(0, "ignoredResourceGroups", ignored_resource_groups);
  out.line(0, "scoringStrategy:");
  out.text(1, "type", textOf(strategy));
  writeResources(out, 1, resources);
  if (strategy != Strategy::kRequestedToCapacityRatio) return;
  out.line(1, "requestedToCapacityRatio:");
  writeShape(out, 2, shape);
}

bool NodeResourcesFitArgs::ignores(const base::Symbol& resource) const {
  const std::string_view name = resource.view();
  if (!kubeapi::isExtendedResource(name)) return false;
  const auto lists = [](const std::vector<std::string>& names, std::string_view wanted) {
    return std::find(names.begin(), names.end(), wanted) != names.end();
  };
  return lists(ignored_resources, name) ||
         lists(ignored_resource_groups, name.substr(0, name.find('/')));
}

}  // namespace stowage::scheduling
