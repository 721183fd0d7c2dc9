#include "scheduling/plugins/pod_topology_spread/pod_topology_spread_args.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <string>

#include "kubeapi/label_syntax.h"

namespace stowage::scheduling {
namespace {

using config::ObjectReader;
using config::Problems;
using config::YamlNode;

void readPolicy(ObjectReader& item, std::string_view field, base::Symbol& policy) {
  std::string text;
  if (item.choice(field, text, {"Honor", "Ignore"})) policy = text;
}

// The fields that upstream does not validate.
void readRefinements(ObjectReader& item, kubeapi::TopologySpreadConstraint& constraint) {
  std::int64_t min_domains = 0;
  if (item.integer("minDomains", min_domains, std::int64_t{1}, config::kMaxInt32)) {
    constraint.min_domains = static_cast<std::int32_t>(min_domains);
  }
  readPolicy(item, "nodeAffinityPolicy", constraint.node_affinity_policy);
  readPolicy(item, "nodeTaintsPolicy", constraint.node_taints_policy);
  std::vector<std::string> keys;
  item.texts("matchLabelKeys", keys);
  constraint.match_label_keys.assign(keys.begin(), keys.end());
}

void readWhenUnsatisfiable(ObjectReader& item, kubeapi::TopologySpreadConstraint& constraint) {
  std::string action;
  item.text("whenUnsatisfiable", action);
  item.describeChoices("whenUnsatisfiable", {"DoNotSchedule", "ScheduleAnyway"});
  constraint.do_not_schedule = action == "DoNotSchedule";
  if (constraint.do_not_schedule || action == "ScheduleAnyway") return;
  item.problem("whenUnsatisfiable",
               action.empty() ? "is missing" : fmt::format("is {}", config::quoted(action)),
               "give DoNotSchedule or ScheduleAnyway");
}

kubeapi::TopologySpreadConstraint readConstraint(const YamlNode& node, const std::string& path,
                                                 Problems& problems) {
  ObjectReader item(node, path, problems);
  kubeapi::TopologySpreadConstraint constraint;
  std::int64_t max_skew = 1;
  if (!item.integer("maxSkew", max_skew, std::int64_t{1}, config::kMaxInt32) &&
      item.any("maxSkew") == nullptr) {
    item.problem("maxSkew", "is missing", "give 1 or more");
  }
  constraint.max_skew = static_cast<std::int32_t>(max_skew);
  std::string key;
  if (!item.text("topologyKey", key) || key.empty()) {
    item.problem("topologyKey", "is missing", "name a node label");
  } else if (!kubeapi::isLabelKey(key)) {
    item.problem("topologyKey", fmt::format("is {}", config::quoted(key)),
                 "give the key of a label");
  }
  constraint.topology_key = key;
  readWhenUnsatisfiable(item, constraint);
  if (item.any("labelSelector") != nullptr) {
    item.problem("labelSelector", "is not allowed here",
                 "remove it: default constraints select the pods of the same workload");
  }
  readRefinements(item, constraint);
  item.finish();
  return constraint;
}

std::string textOf(const kubeapi::TopologySpreadConstraint& constraint) {
  std::string text =
      fmt::format("{{maxSkew: {}, topologyKey: {}, whenUnsatisfiable: {}", constraint.max_skew,
                  base::jsonString(constraint.topology_key.view()),
                  constraint.do_not_schedule ? "DoNotSchedule" : "ScheduleAnyway");
  if (constraint.min_domains) text += fmt::format(", minDomains: {}", *constraint.min_domains);
  if (!constraint.node_affinity_policy.empty()) {
    text += fmt::format(", nodeAffinityPolicy: {}", constraint.node_affinity_policy.view());
  }
  if (!constraint.node_taints_policy.empty()) {
    text += fmt::format(", nodeTaintsPolicy: {}", constraint.node_taints_policy.view());
  }
  if (!constraint.match_label_keys.empty()) {
    text += fmt::format(", matchLabelKeys: {}",
                        config::YamlWriter::listOf(constraint.match_label_keys));
  }
  return text + "}";
}

}  // namespace

void PodTopologySpreadArgs::read(ObjectReader& reader) {
  auto& constraints = default_constraints;
  reader.objects("defaultConstraints", [&](const YamlNode& node, const std::string& path) {
    const auto constraint = readConstraint(node, path, reader.problems());
    const bool repeated =
        std::any_of(constraints.begin(), constraints.end(), [&](const auto& other) {
          return other.topology_key == constraint.topology_key &&
                 other.do_not_schedule == constraint.do_not_schedule;
        });
    if (repeated) {
      reader.problems().add(node.place, path,
                            "repeats topologyKey and whenUnsatisfiable of another one",
                            "remove one of them");
    }
    constraints.push_back(constraint);
  });
  std::string type;
  const bool given = reader.choice("defaultingType", type, {"System", "List"});
  const bool is_mistyped = !given && reader.any("defaultingType") != nullptr;
  if (!is_mistyped && type != "List" && !constraints.empty()) {
    reader.problem("defaultConstraints", "is given with defaultingType System",
                   "set defaultingType: List");
  }
  if (given) system_defaults = type == "System";
}

void PodTopologySpreadArgs::write(config::YamlWriter& out) const {
  out.text(0, "defaultingType", system_defaults ? "System" : "List");
  if (default_constraints.empty()) return;
  out.line(0, "defaultConstraints:");
  for (const auto& constraint : default_constraints) out.line(0, "- " + textOf(constraint));
}

bool spreadsByDefault(const config::Profile& profile) {
  const auto enabled = [&](config::ExtensionPoint point) {
    const auto& uses = profile.at(point);
    return std::any_of(uses.begin(), uses.end(),
                       [](const auto& use) { return use.name == "PodTopologySpread"; });
  };
  const auto& args = profile.args.get<PodTopologySpreadArgs>();
  // kube-scheduler's own constraints are soft: they only score.
  if (args.system_defaults) return enabled(config::ExtensionPoint::kScore);
  return !args.default_constraints.empty() &&
         (enabled(config::ExtensionPoint::kFilter) || enabled(config::ExtensionPoint::kScore));
}

}  // namespace stowage::scheduling
