// Attempt: the pod of one decision, for filters and scores. A view for the time of one call; it
// owns nothing.
#pragma once

#include <algorithm>
#include <optional>
#include <span>

#include "kubeapi/pod.h"
#include "scheduling/framework/extender_results.h"
#include "scheduling/outcomes/avoided_nodes.h"
#include "scheduling/shapes/shape_table.h"

namespace stowage::scheduling {

class BudgetLedger;
struct Gang;

// A gang plans for the room of pods that will end: those of any priority are victims, and none is
// evicted. It avoids nodes with pods that have started outside these times.
struct AwaitedPods {
  base::WallTime from;
  base::WallTime to;
};

// What a gang imposes on the attempt of one member.
struct GangAttempt {
  std::span<const placement::NodeIndex> domain;  // the allowed nodes, ascending; empty: all
  std::int32_t priority = 0;                     // the lowest of its members: victims are below it
  const BudgetLedger* budgets = nullptr;         // with the victims of the earlier members
  const Gang* gang = nullptr;
  std::size_t missing = 1;  // members that still need a node, with this one
  std::optional<AwaitedPods> awaits = {};
};

struct Attempt {
  const kubeapi::Pod& pod;
  ShapeId shape = kNoShape;                           // of pod, in the profile's own table
  const ExtenderResults* extender_results = nullptr;  // null: no extender is interested in the pod
  std::span<const AvoidedNode> avoided = {};          // other feasible nodes go first
  const GangAttempt* gang = nullptr;

  [[nodiscard]] std::span<const placement::NodeIndex> domain() const {
    return gang == nullptr ? std::span<const placement::NodeIndex>() : gang->domain;
  }
  [[nodiscard]] bool awaitsRoom() const { return gang != nullptr && gang->awaits; }
  [[nodiscard]] bool allows(placement::NodeIndex node) const {
    return domain().empty() || std::ranges::binary_search(domain(), node);
  }
};

}  // namespace stowage::scheduling
