// DeviceSearches: whether the allocator finds devices on a node, within the steps of the attempt.
// Pods with equal DeviceNeeds share the verdicts, which hold until the node's devices change.
//
// In the first half of an attempt's steps a node gets a turn, dra::kStepsOnNode. In the second half
// it gets a quick search, and then none. Nodes without a verdict are postponed, and get their turns
// in the next attempts before any other node gets a second one. Single-threaded.
#pragma once

#include <deque>
#include <memory>
#include <vector>

#include "scheduling/framework/cluster_event.h"
#include "scheduling/shapes/shape.h"

namespace stowage::scheduling {

// FilterResult::reasons of DynamicResources.
enum class DeviceRejection : std::uint8_t {
  kNone,
  kNoDevices,
  kInvalidPools,
  kUnusablePool,
  kError,
  kPostponed,
  kOutOfSteps,  // of a whole turn, and another one would get no further
  kClaimElsewhere,
  kLeftover,
  kUnknownResource,
};

class DeviceSearches {
 public:
  explicit DeviceSearches(const DeviceState& devices) : devices_(devices) {}

  // All take a shape with DeviceNeeds. The verdict is the same throughout an attempt.
  DeviceRejection search(const Shape& shape, const NodeView& node);
  // With the steps of the event.
  DeviceRejection searchForHint(const Shape& shape, const ClusterEvent& event);
  bool fitsIfUnused(const Shape& shape, const kubeapi::Node& node);
  // Rises when postponed nodes may get a verdict.
  std::uint64_t round(const Shape& shape);

 private:
  struct Verdict {
    std::uint64_t version = 0;
    std::uint32_t sweep = 0;   // in which the node had its last turn
    std::uint32_t period = 0;  // of the StepBudget, in which it was postponed
    std::uint8_t turns = 0;
    bool searched = false;
    DeviceRejection why = DeviceRejection::kPostponed;
  };
  struct Verdicts {
    DeviceNeeds needs;
    std::size_t hash = 0;
    std::uint64_t round = 0;
    std::vector<Verdict> nodes = {};
    std::uint64_t period = 0;  // of the StepBudget, to which the following refer
    std::int64_t hard_steps = 0;
    bool postpones = false;
    bool owes_turns = false;  // to nodes that had none in this sweep
    bool rations = false;     // it owed some in the period before
    std::uint32_t sweep = 0;
  };

  Verdicts& verdictsOf(const Shape& shape);
  Verdicts& inThisPeriod(const Shape& shape);
  Verdict& verdictOn(Verdicts& all, const NodeView& node) const;
  [[nodiscard]] bool hasStepsForTurn(const Verdicts& all) const;
  dra::AllocateResult allocate(Verdicts& all, const kubeapi::Node& node,
                               const dra::AllocateOptions& options);

  const DeviceState& devices_;
  std::deque<std::shared_ptr<Verdicts>> recent_;  // shapes hold weak pointers
  std::uint64_t last_round_ = 0;
};

}  // namespace stowage::scheduling
