// Pure functions that check whether a pod's requests fit into the free resources of a node.
// Source of the semantics: kube-scheduler noderesources/fit.go, v1.36.3.
#pragma once

#include <span>

#include "placement/cluster_state.h"
#include "placement/filter_result.h"

namespace stowage::placement {

// Reports every insufficient resource in FilterResult::reasons, where kPods means "Too many pods".
// The result is kUnresolvable if a request exceeds the node's whole allocatable amount.
FilterResult resourceFit(const ClusterState& state, NodeIndex node, const Requests& requests,
                         std::uint8_t rule);

// Like resourceFit(), but counts `freed` as free. Its entry kPods is the number of pods that leave.
FilterResult resourceFitIfFreed(const ClusterState& state, NodeIndex node, const Requests& requests,
                                std::uint8_t rule, std::span<const Amount> freed);

}  // namespace stowage::placement
