// MostAllocated: fuller nodes score higher; an over-full resource scores 100. 0..100, the same
// integers as kube-scheduler v1.36.3 (noderesources/most_allocated.go). Pure function.
#pragma once

#include <cstdint>
#include <span>

#include "placement/cluster_state.h"
#include "placement/weighted_fractions.h"

namespace stowage::placement {

// Returns the node's score with the pod on it. `resources` come from the scoring strategy.
std::int64_t mostAllocated(const ClusterState& state, NodeIndex node, const Requests& requests,
                           std::span<const WeightedResource> resources);

}  // namespace stowage::placement
