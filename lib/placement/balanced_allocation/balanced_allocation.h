// BalancedAllocation: whether the pod makes the use of a node's resources more or less even. The
// same integers as kube-scheduler (noderesources/balanced_allocation.go). Pure functions.
#pragma once

#include <cstdint>
#include <span>

#include "placement/cluster_state.h"

namespace stowage::placement {

// Returns 50 to 100 for fractions from 0 to 1, and 100 if they are all equal. The operations are in
// kube-scheduler's order, because a rounding error can change the truncated result.
std::int64_t evenness(std::span<const double> fractions);

enum class BalanceScore {
  kGain,      // Since 1.36: the change of evenness(), from 50 to 100. No change gives 75.
  kEvenness,  // Until 1.35: evenness() with the pod on the node.
};

// Returns the node's score. Missing requests count as 0. A resource counts only if the node has it,
// and an extended resource only if the pod also requests it.
std::int64_t balancedAllocation(const ClusterState& state, NodeIndex node, const Requests& requests,
                                std::span<const ResourceId> resources,
                                BalanceScore score = BalanceScore::kGain);

}  // namespace stowage::placement
