#include "scheduling/plugins/dynamic_resources/search_budget.h"

#include <utility>

namespace stowage::scheduling {

void SearchBudget::beginAttempt(const Symbol& pod) {
  constexpr std::size_t kMostPodsInRound = 10'000;
  if (lacks_verdicts_) {
    if (tried_.insert(pod).second && tried_.size() < kMostPodsInRound) return;
    ++round_;
    lacks_verdicts_ = false;
  }
  // A second turn gets further, since the results of selectors are kept.
  if (!std::exchange(owes_turns_, false)) had_turn_.clear();
  tried_ = {pod};
  spent_ = 0;
}

void SearchBudget::spend(std::int64_t steps) {
  total_steps_ += steps;
  if (steps > kOrdinarySteps) spent_ += steps;
}

SearchBudget::Outcome SearchBudget::search(const DeviceState& devices, const DeviceNeeds& needs,
                                           const NodeView& node) {
  const placement::NodeIndex index = node.info.index;
  const bool has_turn = spent_ < kStepsOfRound && !had_turn_.contains(index);
  Known now{.version = node.state.nodeVersion(index) + devices.epoch()};  // both only rise
  const auto before = known_.find(index);
  if (before != known_.end() && before->second.version == now.version &&
      (before->second.outcome != Outcome::kOutOfSteps || !has_turn)) {
    now = before->second;
  } else {
    const dra::AllocateResult result =
        allocateOn(devices, needs, node.node,
                   {.steps = has_turn ? dra::kStepsOnNode : kStepsOutOfTurn, .verdict_only = true});
    spend(result.steps);
    now.outcome = result.outcome;
    if (result.steps >= kStepsOutOfTurn || before != known_.end()) known_[index] = now;
  }
  if (now.outcome == Outcome::kOutOfSteps) {
    lacks_verdicts_ = true;
    if (has_turn) had_turn_.insert(index);
    if (!had_turn_.contains(index)) owes_turns_ = true;
  }
  return now.outcome;
}

SearchBudget::Outcome SearchBudget::searchAsIfUnused(const DeviceState& devices,
                                                     const DeviceNeeds& needs,
                                                     const kubeapi::Node& node) {
  const dra::AllocateResult result =
      allocateOn(devices, needs, node,
                 {.steps = spent_ < kStepsOfRound ? dra::kStepsOnNode : kStepsOutOfTurn,
                  .verdict_only = true,
                  .as_if_unused = true});
  spend(result.steps);
  return result.outcome;
}

}  // namespace stowage::scheduling
