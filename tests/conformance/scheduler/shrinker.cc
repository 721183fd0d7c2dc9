#include "conformance/scheduler/shrinker.h"

#include <set>
#include <string>
#include <vector>

namespace stowage::conformance {
namespace {

using nlohmann::json;
using Pointer = json::json_pointer;

// These lists must keep at least one element for the case to stay valid.
const std::set<std::string> kNeverEmpty = {"accessModes",
                                           "matchLabelExpressions",
                                           "containers",
                                           "values",
                                           "nodeSelectorTerms",
                                           "pods",
                                           "nodes",
                                           "names",
                                           "profiles"};
// These fields are never removed, because they are required or identify their object.
const std::set<std::string> kKept = {"claimName",
                                     "startTime",
                                     "volumeBindingMode",
                                     "resources",
                                     "requests",
                                     "accessModes",
                                     "storage",
                                     "capacity",
                                     "provisioner",
                                     "storageClassName",
                                     "metadata",
                                     "spec",
                                     "name",
                                     "namespace",
                                     "uid",
                                     "key",
                                     "operator",
                                     "values",
                                     "topologyKey",
                                     "whenUnsatisfiable",
                                     "maxSkew",
                                     "weight",
                                     "preference",
                                     "effect",
                                     "containerPort",
                                     "nodes",
                                     "pods",
                                     "config",
                                     "containers",
                                     "podAffinityTerm",
                                     "labelSelector",
                                     "preempt",
                                     "placed",
                                     "nodeName",
                                     "resourceVersion",
                                     "allocatable",
                                     "status",
                                     "names",
                                     "sizeBytes",
                                     "nodeSelectorTerms"};

// Collects every part of the value that may be removed, outer parts first.
void collect(const json& value, const Pointer& at, const std::string& field,
             std::vector<Pointer>& parts) {
  if (value.is_array()) {
    const bool keep_one = kNeverEmpty.contains(field) && value.size() == 1;
    // Keep all namespaces, because a pod in a missing namespace would be a different case.
    const bool keep_all = field == "namespaces" && at.parent_pointer().empty();
    for (std::size_t i = value.size(); i-- > 0;) {
      if (!keep_one && !keep_all) parts.push_back(at / i);
    }
    for (std::size_t i = value.size(); i-- > 0;) collect(value[i], at / i, "", parts);
  } else if (value.is_object()) {
    for (const auto& [key, inner] : value.items()) {
      const bool all_namespaces = at.empty() && key == "namespaces";
      if (!kKept.contains(key) && !all_namespaces) parts.push_back(at / key);
    }
    for (const auto& [key, inner] : value.items()) collect(inner, at / key, key, parts);
  }
}

void remove(json& root, const Pointer& part) {
  json& parent = root.at(part.parent_pointer());
  if (parent.is_array()) {
    parent.erase(std::stoul(part.back()));
  } else {
    parent.erase(part.back());
  }
}

bool lastOfItsList(const json& root, const Pointer& part) {
  const Pointer list = part.parent_pointer();
  return root.at(list).is_array() && root.at(list).size() == 1 && kNeverEmpty.contains(list.back());
}

bool simplifyConfiguration(json& question, const std::function<bool(const json&)>& differs) {
  if (!question.contains("config")) return false;
  json config = json::parse(question["config"].get<std::string>());
  std::vector<Pointer> parts;
  collect(config["profiles"], Pointer("/profiles"), "profiles", parts);
  for (const Pointer& part : parts) {
    if (part.back() == "plugins" || part.back() == "disabled" || part.back() == "schedulerName") {
      continue;
    }
    json smaller = config;
    if (!smaller.contains(part)) continue;
    remove(smaller, part);
    json candidate = question;
    candidate["config"] = smaller.dump();
    if (!differs(candidate)) continue;
    question = std::move(candidate);
    return true;
  }
  return false;
}

bool removeOne(json& question, const std::function<bool(const json&)>& differs) {
  bool smaller = false;
  std::vector<Pointer> parts;
  collect(question, Pointer(), "", parts);
  for (const Pointer& part : parts) {
    // An earlier removal in this round may have removed the part. Array elements are visited from
    // the last to the first, so the remaining pointers are still valid.
    if (!question.contains(part) || lastOfItsList(question, part)) continue;
    json candidate = question;
    remove(candidate, part);
    if (!differs(candidate)) continue;
    question = std::move(candidate);
    smaller = true;
  }
  return smaller;
}

}  // namespace

json shrink(json question, const std::function<bool(const json&)>& differs) {
  // First try to keep only one pending pod, which removes a lot at little cost.
  for (const json& pod : question["pods"]) {
    json alone = question;
    alone["pods"] = json::array({pod});
    if (!differs(alone)) continue;
    question = std::move(alone);
    break;
  }
  while (simplifyConfiguration(question, differs)) {
  }
  while (removeOne(question, differs)) {
  }
  return question;
}

}  // namespace stowage::conformance
