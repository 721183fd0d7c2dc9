// The integer arithmetic that MostAllocated, LeastAllocated and RequestedToCapacityRatio share.
// Each scores the resources one by one, and takes the weighted mean.
// Source: kube-scheduler noderesources/{resource_allocation,most_allocated,least_allocated}.go,
// v1.36.3.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <span>

#include "placement/cluster_state.h"

namespace stowage::placement {

// A resource that a scoring strategy names, and how much it counts (1..100).
struct WeightedResource {
  ResourceId resource = kCpu;
  std::int64_t weight = 1;
};

// Returns the node's requests of a resource with the pod on it, capped at INT64_MAX. Containers
// without a request for CPU or memory count with kube-scheduler's defaults.
std::int64_t usedWith(const ClusterState& state, NodeIndex node, const Requests& requests,
                      ResourceId resource);

// The requested amount of one resource; 0 when absent.
std::int64_t amountOf(const Requests& requests, ResourceId resource);

// Returns the sum of two non-negative amounts, capped at INT64_MAX.
inline std::int64_t saturatedSum(std::int64_t a, std::int64_t b) {
  constexpr std::int64_t kMax = std::numeric_limits<std::int64_t>::max();
  return a > kMax - b ? kMax : a + b;
}

// Returns the product of two non-negative amounts, capped at INT64_MAX.
inline std::int64_t saturatedProduct(std::int64_t a, std::int64_t b) {
  std::int64_t product = 0;
  return __builtin_mul_overflow(a, b, &product) ? std::numeric_limits<std::int64_t>::max()
                                                : product;
}

// floor(100 * part / whole) for 0 <= part <= whole, whole > 0. Upstream's 64-bit product wraps for
// amounts above 9.2e16 (92 PB); this one does not.
inline std::int64_t percentOf(std::int64_t part, std::int64_t whole) {
  __extension__ using Wide = __int128;
  if (part <= std::numeric_limits<std::int64_t>::max() / 100) return part * 100 / whole;
  return static_cast<std::int64_t>(Wide{part} * 100 / whole);
}

// Calls each(resource, weight, allocatable) for the resources that count: those the node has, and
// extended ones only if the pod asks for them.
template <typename Each>
void forEachCounted(const ClusterState& state, NodeIndex node, const Requests& requests,
                    std::span<const WeightedResource> resources, const Each& each) {
  for (const auto& [resource, weight] : resources) {
    if (resource == kPods) continue;  // kube-scheduler does not score the number of pods.
    if (resource >= kFirstScalar && amountOf(requests, resource) == 0) continue;
    const std::int64_t allocatable = state.allocatable(resource, node);
    if (allocatable != 0) each(resource, weight, allocatable);
  }
}

// Weighted mean of score(used, allocatable) over the resources that count. 0 when none does.
template <typename Score>
std::int64_t weightedMean(const ClusterState& state, NodeIndex node, const Requests& requests,
                          std::span<const WeightedResource> resources, const Score& score) {
  std::int64_t sum = 0;
  std::int64_t weights = 0;
  forEachCounted(state, node, requests, resources,
                 [&](ResourceId resource, std::int64_t weight, std::int64_t allocatable) {
                   sum += weight * score(usedWith(state, node, requests, resource), allocatable);
                   weights += weight;
                 });
  return weights == 0 ? 0 : sum / weights;
}

}  // namespace stowage::placement
