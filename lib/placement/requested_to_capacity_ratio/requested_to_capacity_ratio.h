// RequestedToCapacityRatio: a curve drawn by the profile says how good each utilisation is. 0..100,
// the same integers as kube-scheduler v1.36.3 (noderesources/requested_to_capacity_ratio.go and
// helper/shape_score.go). Pure functions.
#pragma once

#include <cstdint>
#include <span>

#include "placement/cluster_state.h"
#include "placement/weighted_fractions.h"

namespace stowage::placement {

// Where two straight pieces of the curve meet.
struct CurvePoint {
  std::int64_t utilization = 0;  // percent, strictly rising from point to point
  std::int64_t score = 0;        // 0..100
};

// Interpolates linearly between the points, and truncates. The curve is flat before the first point
// and after the last. Returns 0 if there are no points.
std::int64_t heightAt(std::span<const CurvePoint> curve, std::int64_t utilization);

// Returns the node's score with the pod on it: the rounded weighted mean of the curve's heights. A
// resource whose height is 0 is left out of the mean.
std::int64_t requestedToCapacityRatio(const ClusterState& state, NodeIndex node,
                                      const Requests& requests,
                                      std::span<const WeightedResource> resources,
                                      std::span<const CurvePoint> curve);

}  // namespace stowage::placement
