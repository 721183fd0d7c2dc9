#include "conformance/scheduler/preemption_maker.h"

#include <fmt/format.h>

#include <map>
#include <string>

#include "conformance/scheduler/vocabulary.h"

namespace stowage::conformance {
namespace {

using nlohmann::json;

// Gives every pod a different start time, because the schedulers break ties between victims
// differently (../README.md). At most one pod has no start time, because kube-scheduler uses the
// current time for such a pod, and that changes between comparisons.
void startApart(Dice& dice, json& placed) {
  for (std::size_t i = 0; i < placed.size(); ++i) {
    placed[i]["status"]["startTime"] =
        fmt::format("2026-01-0{}T{:02}:{:02}:00Z", 1 + dice.below(4), i / 60, i % 60);
  }
  if (!placed.empty() && dice.chance(20)) {
    placed[dice.below(placed.size())]["status"].erase("startTime");
  }
}

void leaveByPreemption(Dice& dice, json& pod) {
  pod["metadata"]["deletionTimestamp"] = "2026-02-01T00:00:00Z";
  pod["metadata"]["deletionGracePeriodSeconds"] = 30;
  pod["status"]["conditions"].push_back(
      {{"type", "DisruptionTarget"},
       {"status", dice.chance(85) ? "True" : "False"},
       {"reason", dice.chance(80) ? "PreemptionByScheduler" : "DeletionByTaintManager"}});
}

json budget(Dice& dice, const json& placed, std::size_t number) {
  json one;
  const std::string name = "budget-" + std::to_string(number);
  one["metadata"] = {{"name", name},
                     {"namespace", dice.pick(kNamespaces)},
                     {"uid", "uid-" + name},
                     {"resourceVersion", "1"}};
  json selector = json::object();
  if (dice.chance(60)) selector["matchLabels"]["app"] = dice.pick(kApps);
  if (dice.chance(20)) {
    selector["matchExpressions"] = {
        {{"key", "tier"}, {"operator", dice.pick(Names{"Exists", "DoesNotExist"})}}};
  }
  if (dice.chance(95)) one["spec"]["selector"] = std::move(selector);
  one["status"]["disruptionsAllowed"] = dice.pick(std::vector<int>{0, 0, 0, 0, 1, 1, 2, -1});
  // Sometimes the budget already lists a pod in status.disruptedPods.
  if (!placed.empty() && dice.chance(25)) {
    const json& pod = dice.pick(placed.get<std::vector<json>>());
    one["metadata"]["namespace"] = pod["metadata"]["namespace"];
    one["status"]["disruptedPods"][pod["metadata"]["name"].get<std::string>()] =
        "2026-02-01T00:00:00Z";
  }
  return one;
}

// Makes `budget` select at least the pods that `other` selects.
void overlap(Dice& dice, const json& other, json& budget) {
  budget["metadata"]["namespace"] = other["metadata"]["namespace"];
  budget["spec"] = other.value("spec", json::object());
  if (dice.chance(50) && budget["spec"].contains("selector")) {
    budget["spec"]["selector"].erase("matchExpressions");
  }
}

// Lowers the pod limit of most nodes to their current number of pods, so that a new pod needs
// preemption.
void crowd(Dice& dice, json& question) {
  std::map<std::string, int> held;
  for (const json& pod : question["placed"]) {
    const std::string phase = pod["status"].value("phase", "");
    if (phase != "Succeeded" && phase != "Failed") ++held[pod["spec"].value("nodeName", "")];
  }
  for (json& node : question["nodes"]) {
    if (!dice.chance(85)) continue;
    const int pods = held[node["metadata"]["name"].get<std::string>()];
    node["status"]["allocatable"]["pods"] = std::to_string(pods);
    // Some nodes get a limit below their number of pods, so a new pod may need several victims.
    if (dice.chance(30)) node["status"]["allocatable"]["pods"] = std::to_string(pods - pods / 2);
  }
}

}  // namespace

void addPreemption(Dice& dice, json& question) {
  json& placed = question["placed"];
  startApart(dice, placed);
  if (!dice.chance(40)) return;
  for (json& pod : question["pods"]) {
    if (dice.chance(70)) {
      pod["spec"]["priority"] = dice.pick(std::vector<int>{100, 1000, 1000, 2000000000});
    }
  }
  for (json& pod : placed) {
    if (dice.chance(4)) leaveByPreemption(dice, pod);
  }
  if (dice.chance(70)) crowd(dice, question);
  question["podDisruptionBudgets"] = json::array();
  json& budgets = question["podDisruptionBudgets"];
  for (std::uint64_t i = 1 + dice.below(6); i > 0; --i) {
    json one = budget(dice, placed, i);
    if (!budgets.empty() && dice.chance(35)) overlap(dice, budgets.back(), one);
    budgets.push_back(std::move(one));
  }
}

}  // namespace stowage::conformance
