#include "scheduling/algorithm/groups/member_trial.h"

#include <algorithm>

#include "scheduling/cache/trial.h"

namespace stowage::scheduling {
namespace {

// False: the victims would overdraw a budget, and stay. Terminating pods are in its numbers
// already.
bool takeVictimsOff(const Victims& victims, std::optional<BudgetLedger>& budgets, Trial& trial) {
  if (!budgets) return false;
  BudgetLedger after = *budgets;
  for (const kubeapi::PodPtr& victim : victims.pods) {
    if (!victim->meta.deletion_time && after.overdraws(*victim)) return false;
  }
  budgets.emplace(std::move(after));
  for (const kubeapi::PodPtr& victim : victims.pods)
    trial.takeOff(*trial.cache().find(victim->meta.uid));
  return true;
}

void noteRejection(const GroupMember& member, const DecisionOutcome& outcome, MemberTrial& result) {
  std::string message;
  if (const auto* rejected = std::get_if<Unschedulable>(&outcome)) {
    result.plugins |= rejected->plugins;
    message = rejected->message;
    if (rejected->frees) result.freeing.push_back(member.pod);
  } else if (const auto* failed = std::get_if<Failed>(&outcome)) {
    result.plugins |= failed->plugin;
    message = failed->error;
  }
  if (result.rejected) return;
  result.rejected = member;
  result.placed_before = result.placed.size();
  result.message = std::move(message);
}

}  // namespace

MemberTrial tryMembers(ClusterView view, ProfileRunner& profile,
                       std::span<const GroupMember> members, std::size_t needed,
                       GroupAttempt group) {
  MemberTrial result;
  result.untried = members.size();
  std::optional<BudgetLedger> budgets;
  if (view.preemption != nullptr)
    group.budgets = &budgets.emplace(BudgetLedger::strict(view.preemption->budgets()));
  Trial trial(view.cache);
  ShapeId fits_nowhere = kNoShape;
  for (GroupMember member : members) {
    if (result.placed.size() + result.untried < needed) break;
    --result.untried;
    const ShapeId shape = profile.shapeIn(trial, *member.pod, member.shape);
    if (shape == fits_nowhere) continue;
    if (result.placed.size() >= needed) view.preemption = nullptr;
    const PodToPlace pod{.pod = *member.pod,
                         .shape = shape,
                         .failed_nodes = member.failed_nodes,
                         .reserved_node = &member.nominated_node,
                         .group = &group};
    const DecisionOutcome outcome = decide(view, profile, pod).outcome;
    member.node = placement::kNoNode;
    if (const auto* selected = std::get_if<SelectedNode>(&outcome)) {
      member.node = selected->node;
    } else if (const auto* preempt = std::get_if<Preempt>(&outcome)) {
      const auto& [node, victims] = preempt->candidates[preempt->chosen];
      if (takeVictimsOff(victims, budgets, trial)) {
        member.node = node;
        result.victims.insert(result.victims.end(), victims.pods.begin(), victims.pods.end());
      } else {
        result.kept_by_budget = true;
      }
    }
    if (member.node == placement::kNoNode) {
      noteRejection(member, outcome, result);
      // Rules between pods read more than the shape.
      if ((result.plugins & profile.plugins().inter_pod.filters()) == 0) fits_nowhere = shape;
      continue;
    }
    profile.putOn(trial, member.pod, member.shape, member.node);
    result.placed.push_back(std::move(member));
  }
  return result;
}

}  // namespace stowage::scheduling
