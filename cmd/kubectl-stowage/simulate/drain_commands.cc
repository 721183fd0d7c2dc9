#include "cmd/kubectl-stowage/simulate/drain_commands.h"

#include <algorithm>
#include <map>

#include "shell/command.h"

namespace stowage::kubectl {
namespace {

using PlanStep = planning::RemovalPlan::Step;

// kubectl requires --delete-emptydir-data even if the emptyDir is in memory.
bool hasEmptyDir(const planning::Move& move) {
  return std::ranges::count(move.pod->spec.local_volumes, false, &kubeapi::LocalVolume::host_path) >
         0;
}

}  // namespace

std::vector<std::string> drainCommandsOf(const planning::RemovalPlan& plan) {
  std::vector<base::Symbol> removed;
  // The plan moves pods only between nodes of the same kind (same platform, and both spot or both
  // on-demand). The order of drains therefore matters only within a kind.
  std::map<base::Symbol, std::vector<const PlanStep*>> by_kind;
  for (const PlanStep& step : plan.steps) {
    removed.push_back(step.node);
    if (!step.starts_first) by_kind[step.kind].push_back(&step);
  }
  std::vector<std::string> commands;
  const auto add = [&](const char* verb, const std::vector<base::Symbol>& nodes) {
    shell::Command command = shell::kubectl(verb);
    for (const base::Symbol& node : nodes) command.arg(node.view());
    if (!nodes.empty()) commands.push_back(command.text());
  };
  add("cordon", removed);
  for (const auto& [kind, steps] : by_kind) {
    const bool moves =
        std::ranges::any_of(steps, [](const PlanStep* step) { return !step->moves.empty(); });
    std::vector<base::Symbol> temporary;
    for (const planning::RemovalPlan::Cordon& cordon : plan.cordons) {
      if (moves && cordon.unless_kind != kind) temporary.push_back(cordon.node);
    }
    add("cordon", temporary);
    for (const PlanStep* step : steps) {
      shell::Command drain =
          shell::kubectl("drain").arg(step->node.view()).flag("--ignore-daemonsets");
      if (std::ranges::any_of(step->moves, hasEmptyDir)) drain.flag("--delete-emptydir-data");
      commands.push_back(drain.text());
    }
    add("uncordon", temporary);
  }
  // A command is empty if it has an invalid node name. Return no commands at all then, because
  // draining is unsafe if a cordon command is missing.
  if (std::ranges::count(commands, std::string()) > 0) return {};
  return commands;
}

}  // namespace stowage::kubectl
