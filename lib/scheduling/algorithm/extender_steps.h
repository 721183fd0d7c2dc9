// The steps of a decision in which HTTP extenders have a say. Each uses their answer if it is there
// already, and ends the decision with a question if it is not. Pure.
// Source of the semantics: kube-scheduler schedule_one.go (evaluateNominatedNode,
// findNodesThatPassExtenders) and framework/preemption/preemption.go (callExtenders), v1.36.3.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "scheduling/algorithm/decide.h"
#include "scheduling/framework/extender_results.h"

namespace stowage::scheduling {

// A failed call counts as a rejection of the nominated node, so the decision then searches all
// nodes.
Step<bool> extendersAllowNominatedNode(const ClusterView& view, const PodToPlace& pod,
                                       placement::NodeIndex node);

// Returns which feasible nodes the extenders reject, and how they score the others. Returns nullopt
// if no extender applies to the pod, or if there is nothing to choose from.
Step<std::optional<ExtenderResults>> findNodesThatPassExtenders(
    const ClusterView& view, ProfileRunner& profile, const Attempt& attempt,
    std::span<const NodeFilterResult> blocked, const PodToPlace& pod);

// The candidates of a preemption that extenders allow, with the victims that they choose.
Step<std::vector<Candidate>> callExtenders(const ClusterView& view, const PodToPlace& pod,
                                           std::vector<Candidate> candidates);

}  // namespace stowage::scheduling
