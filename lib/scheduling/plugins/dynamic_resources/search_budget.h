// SearchBudget: the steps that the pods of one shape may spend on hard searches for devices. A
// search that is hard on one node is hard on all that are like it, so these nodes take turns: a few
// in each round. Single-threaded; a memo of the Shape.
#pragma once

#include <unordered_map>
#include <unordered_set>

#include "scheduling/cache/node_info.h"
#include "scheduling/devices/device_needs.h"

namespace stowage::scheduling {

class SearchBudget {
 public:
  using Outcome = dra::AllocateResult::Outcome;

  // A search with more steps is hard. The others cost nothing: a new selector with a regular
  // expression needs about 24,000 for the partitions of eight GPUs.
  static constexpr std::int64_t kOrdinarySteps = dra::kStepsOnNode / 5;
  static constexpr std::int64_t kStepsOfRound = 10 * dra::kStepsOnNode;
  static constexpr std::int64_t kStepsOutOfTurn = dra::kStepsOnNode / 100;

  // While nodes lack a verdict, replicas share a round until one of them is tried again.
  void beginAttempt(const Symbol& pod);
  // The same throughout a round, unless the node changes.
  Outcome search(const DeviceState& devices, const DeviceNeeds& needs, const NodeView& node);
  Outcome searchAsIfUnused(const DeviceState& devices, const DeviceNeeds& needs,
                           const kubeapi::Node& node);

  // A new one voids the results of the filter.
  [[nodiscard]] std::uint64_t round() const { return round_; }
  [[nodiscard]] std::int64_t totalSteps() const { return total_steps_; }

 private:
  struct Known {
    std::uint64_t version = 0;
    Outcome outcome = Outcome::kOutOfSteps;
  };
  void spend(std::int64_t steps);

  std::unordered_map<placement::NodeIndex, Known> known_;  // of searches too long to repeat
  std::unordered_set<placement::NodeIndex> had_turn_;      // and ran out of steps
  std::unordered_set<Symbol> tried_;                       // pods, in this round
  bool lacks_verdicts_ = false;
  bool owes_turns_ = false;
  std::int64_t spent_ = 0;
  std::int64_t total_steps_ = 0;
  std::uint64_t round_ = 0;
};

}  // namespace stowage::scheduling
