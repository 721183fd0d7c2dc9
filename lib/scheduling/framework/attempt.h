// Attempt describes one attempt to schedule a pod, for filters and scores. It owns nothing and is
// valid during one call.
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
class NodeOutlook;
struct Gang;

// Set when a gang plans to use the capacity that running pods will free when they finish. Pods of
// any priority then count as victims, but none is evicted. The gang avoids nodes with pods that
// started outside this time range.
struct AwaitedPods {
  base::WallTime from;
  base::WallTime to;
};

// The limits that a gang (pods that are scheduled together) puts on the attempt of one member.
struct GangAttempt {
  // The allowed nodes, in ascending order. If empty, all nodes are allowed.
  std::span<const placement::NodeIndex> domain;
  std::int32_t priority = 0;  // The lowest priority of any member. Victims must have a lower one.
  // The disruption budgets, already charged with the victims of earlier members.
  const BudgetLedger* budgets = nullptr;
  const Gang* gang = nullptr;
  std::size_t missing = 1;  // How many members still need a node, including this one.
  std::optional<AwaitedPods> awaits = {};
};

struct Attempt {
  const kubeapi::Pod& pod;
  // Identifies the pod's scheduling requirements in the profile's ShapeTable.
  ShapeId shape = kNoShape;
  const ExtenderResults* extender_results = nullptr;  // Null if no extender handles the pod.
  // These nodes are used only if no other node is feasible.
  std::span<const AvoidedNode> avoided = {};
  const GangAttempt* gang = nullptr;
  NodeOutlook* outlook =
      nullptr;  // If this is null, as in plans, the durations of jobs are ignored.

  [[nodiscard]] std::span<const placement::NodeIndex> domain() const {
    return gang == nullptr ? std::span<const placement::NodeIndex>() : gang->domain;
  }
  [[nodiscard]] bool awaitsRoom() const { return gang != nullptr && gang->awaits; }
  [[nodiscard]] bool allows(placement::NodeIndex node) const {
    return domain().empty() || std::ranges::binary_search(domain(), node);
  }
};

}  // namespace stowage::scheduling
