#include "cmd/kubectl-stowage/simulate/drain_commands.h"

#include <algorithm>
#include <map>

#include "explain/object_text.h"

namespace stowage::kubectl {
namespace {

using PlanStep = planning::RemovalPlan::Step;

// Each with a blank before it, and quoted as needed.
std::string nodeArguments(const std::vector<base::Symbol>& nodes) {
  std::string words;
  for (const base::Symbol& node : nodes) words += explain::shellCommand(" {}", {node.view()});
  return words;
}

// kubectl asks for the flag also if the emptyDir is in memory.
bool hasEmptyDir(const planning::Move& move) {
  return std::ranges::count(move.pod->spec.local_volumes, false, &kubeapi::LocalVolume::host_path) >
         0;
}

}  // namespace

std::vector<std::string> drainCommandsOf(const planning::RemovalPlan& plan) {
  std::vector<base::Symbol> going;
  // Pods keep their kind of node, so the order matters only within a kind.
  std::map<base::Symbol, std::vector<const PlanStep*>> by_kind;
  for (const PlanStep& step : plan.steps) {
    going.push_back(step.node);
    if (!step.starts_first) by_kind[step.kind].push_back(&step);
  }
  std::vector<std::string> commands;
  const auto add = [&](const char* verb, const std::string& nodes, const std::string& flags = "") {
    if (!nodes.empty()) commands.push_back(std::string("kubectl ") + verb + nodes + flags);
  };
  add("cordon", nodeArguments(going));
  for (const auto& [kind, steps] : by_kind) {
    const bool moves =
        std::ranges::any_of(steps, [](const PlanStep* step) { return !step->moves.empty(); });
    std::vector<base::Symbol> meanwhile;
    for (const planning::RemovalPlan::Cordon& cordon : plan.cordons) {
      if (moves && cordon.unless_kind != kind) meanwhile.push_back(cordon.node);
    }
    add("cordon", nodeArguments(meanwhile));
    for (const PlanStep* step : steps) {
      add("drain", nodeArguments({step->node}),
          std::ranges::any_of(step->moves, hasEmptyDir)
              ? " --ignore-daemonsets --delete-emptydir-data"
              : " --ignore-daemonsets");
    }
    add("uncordon", nodeArguments(meanwhile));
  }
  return commands;
}

}  // namespace stowage::kubectl
