#include "integration/scenarios/scenario.h"

#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <set>

#include "testing/controlplane/kubernetes_version.h"

namespace stowage::testing {

namespace {

// Unquoted integers, booleans and null keep their type. Everything else becomes a string.
Json scalarOf(const YAML::Node& node, int minor) {
  const std::string& text = node.Scalar();
  // yaml-cpp gives quoted scalars the tag "!".
  if (node.Tag() == "!") return inWordsOf(minor, text);
  if (text == "true") return true;
  if (text == "false") return false;
  if (text == "null") return nullptr;
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (!text.empty() && error == std::errc() && end == text.data() + text.size()) return number;
  return text;
}

Json jsonOf(const YAML::Node& node, int minor) {
  switch (node.Type()) {
    case YAML::NodeType::Scalar:
      return scalarOf(node, minor);
    case YAML::NodeType::Sequence: {
      Json array = Json::array();
      for (const YAML::Node& each : node) array.push_back(jsonOf(each, minor));
      return array;
    }
    case YAML::NodeType::Map: {
      Json object = Json::object();
      for (const auto& each : node) object[each.first.Scalar()] = jsonOf(each.second, minor);
      return object;
    }
    default:
      return nullptr;
  }
}

[[noreturn]] void refuse(const std::string& file, const std::string& why) {
  std::fprintf(stderr, "scenarios: %s: %s\n", file.c_str(), why.c_str());
  std::abort();
}

bool known(const std::string& step) {
  static const std::set<std::string> steps = {"nodes",  "pods",    "classes", "volumes",
                                              "claims", "patch",   "delete",  "bind",
                                              "rest",   "objects", "until",   "expect"};
  return steps.count(step) != 0;
}

// Objects must be created in the order of the file, but Json sorts the keys of a map. So a step
// that creates several objects is converted from a map into a list.
Json stepOf(const YAML::Node& node, int minor) {
  const auto entry = *node.begin();
  const auto kind = entry.first.as<std::string>();
  Json value = jsonOf(entry.second, minor);
  if (entry.second.IsMap() && (kind == "nodes" || kind == "pods" || kind == "classes" ||
                               kind == "volumes" || kind == "claims")) {
    value = Json::array();
    for (const auto& each : entry.second) {
      Json brief = jsonOf(each.second, minor);
      value.push_back({{"name", each.first.as<std::string>()},
                       {"brief", brief.is_null() ? Json::object() : brief}});
    }
  }
  return {{"do", kind}, {"with", value}};
}

Scenario scenarioOf(const std::string& file, const YAML::Node& node, int minor) {
  Scenario scenario;
  scenario.name = node["name"].as<std::string>();
  scenario.shows = node["shows"].as<std::string>();
  scenario.steps = Json::array();
  for (const YAML::Node& step : node["steps"]) {
    if (!step.IsMap() || step.size() != 1) refuse(file, scenario.name + ": a step has one key");
    scenario.steps.push_back(stepOf(step, minor));
    const std::string what = scenario.steps.back()["do"];
    if (!known(what)) refuse(file, scenario.name + ": there is no step " + what);
  }
  if (scenario.steps.empty() || scenario.steps.back()["do"] != "expect") {
    refuse(file, scenario.name + ": the last step is what is expected");
  }
  for (const YAML::Node& each : node["differs"]) {
    Deviation known;
    known.line = each["deviation"].as<std::string>();
    known.kube_may_say = inWordsOf(minor, each["kube_may_say"].as<std::string>(""));
    if (known.kube_may_say.empty()) {
      known.kube = each["kube"].as<std::string>();
      known.stowage = each["stowage"].as<std::string>();
    }
    scenario.deviations.push_back(known);
  }
  return scenario;
}

}  // namespace

std::vector<Scenario> loadScenarios(const std::string& folder, int minor) {
  std::vector<std::string> files;
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    if (entry.path().extension() == ".yaml") files.push_back(entry.path());
  }
  std::sort(files.begin(), files.end());
  std::vector<Scenario> scenarios;
  for (const std::string& file : files) {
    try {
      for (const YAML::Node& node : YAML::LoadFile(file)) {
        if (node["since"].as<int>(0) > minor || node["last"].as<int>(minor) < minor) continue;
        scenarios.push_back(scenarioOf(file, node, minor));
      }
    } catch (const YAML::Exception& error) {
      refuse(file, error.what());
    }
  }
  return scenarios;
}

}  // namespace stowage::testing
