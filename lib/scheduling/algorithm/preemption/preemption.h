// preempt(): the PostFilter step for a pod that no node takes. Finds the pods of lower priority
// that have to leave a node so that the pod fits there, or says why preemption does not help. Pure.
//
//   1. VictimSearch tries nodes until it has enough. It removes the pods that mayEvict() allows.
//   2. selectVictims() puts back each of them beside which the pod still fits, the most important
//      first. First of all come those whose eviction would violate a PodDisruptionBudget. The pods
//      that cannot be put back are the victims.
//   3. callExtenders(): extenders may reject nodes, or choose other victims.
//   4. chooseCandidate() takes the node whose victims are the smallest loss.
//
// Evictions (evictions.h) then writes the nomination, and only after that it evicts the victims.
// Source of the semantics: kube-scheduler plugins/defaultpreemption/default_preemption.go and
// framework/preemption/preemption.go (Preempt), v1.36.3.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "scheduling/algorithm/decide.h"

namespace stowage::scheduling {

inline constexpr std::string_view kNeverPreempts = "not eligible due to preemptionPolicy=Never.";
// This reason is Stowage's own. Without the list, the budget that protects a victim could be
// missing.
inline constexpr std::string_view kBudgetsUnknown =
    "not possible while poddisruptionbudgets cannot be listed";

// Returns whether preempted pods below this priority are still terminating on the node.
bool hasTerminatingVictims(const PreemptionState& state, const NodeInfo& node,
                           std::int32_t priority);

// `blocked` lists the nodes that nominations or extenders rule out, and `rejected` says why no node
// fits. If preemption does not help, the result is `rejected` with the reason added. `earlier` is
// the message of the PostFilter plugins that ran before preemption.
DecisionOutcome preempt(ClusterView& view, ProfileRunner& profile, const Attempt& attempt,
                        std::span<const NodeFilterResult> blocked, const PodToPlace& pod,
                        Unschedulable rejected, std::string_view earlier);

}  // namespace stowage::scheduling
