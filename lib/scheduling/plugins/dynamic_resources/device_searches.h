// DeviceSearches finds out whether the allocator has devices for a pod on a node, within the work
// budget (counted in steps) of a scheduling attempt. Pods with equal DeviceNeeds share the results,
// called verdicts, which stay valid until the node's devices change. Single-threaded.
// While over half of the budget is left, a node gets a turn, which is a search of up to
// dra::kStepsOnNode steps. After that it gets a quick search, and none once the budget is used up.
// Nodes without a verdict are postponed to later attempts. In one sweep, each of them gets a turn
// before any node gets a second one.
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
  kOutOfSteps,  // A full turn was not enough, and another one would make no progress.
  kClaimElsewhere,
  kLeftover,
  kUnknownResource,
};

class DeviceSearches {
 public:
  explicit DeviceSearches(const DeviceState& devices) : devices_(devices) {}

  // In all methods, the shape must have DeviceNeeds. A verdict stays the same throughout an
  // attempt.
  DeviceRejection search(const Shape& shape, const NodeView& node);
  // Searches the event's node for a queueing hint, and charges the event's work budget.
  DeviceRejection searchForHint(const Shape& shape, const ClusterEvent& event);
  bool fitsIfUnused(const Shape& shape, const kubeapi::Node& node);
  // Returns a counter that rises when postponed nodes may get a verdict.
  std::uint64_t round(const Shape& shape);

 private:
  struct Verdict {
    std::uint64_t version = 0;
    std::uint32_t sweep = 0;   // The sweep in which the node had its last turn.
    std::uint32_t period = 0;  // The StepBudget::period() in which the node was postponed.
    std::uint8_t turns = 0;
    bool searched = false;
    DeviceRejection why = DeviceRejection::kPostponed;
  };
  struct Verdicts {
    DeviceNeeds needs;
    std::size_t hash = 0;
    std::uint64_t round = 0;
    std::vector<Verdict> nodes = {};
    std::uint64_t period = 0;  // The StepBudget::period() to which the fields below refer.
    std::int64_t hard_steps = 0;
    bool postpones = false;
    bool owes_turns = false;  // A postponed node has had no turn in this sweep.
    // owes_turns was set in the previous period, so no node gets a second turn.
    bool rations = false;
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
