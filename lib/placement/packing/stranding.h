// A resource is stranded if it is free but unusable, because the node lacks another resource that
// pods also need. Source: Verma et al., "Large-scale cluster management at Google with Borg",
// EuroSys'15.
#pragma once

#include "placement/packing/node_usage.h"
#include "placement/packing/packing_weights.h"
#include "placement/packing/resource_scale.h"

namespace stowage::placement {

// Returns how much more is stranded on the node with the pod than without it, in mean pods. Only
// the node's accelerators count, or on a plain node the resource that mean pods use up first.
// Relative to their other requests, pods are assumed to use up to `tolerance` times as much of it
// as the mean pod.
//
// With `forgives_remainder`, what mean pods leave over on a full node does not count, and neither
// does less than one mean pod. Otherwise the pod that completes a node pays for a remainder that it
// has not caused, and avoids the exact fit.
double strandedBy(const ResourceScale& scale, const NodeUsage::Node& node,
                  const ResourceScale::Amounts& pod, const PackingWeights::Stranding& weights);

}  // namespace stowage::placement
