// Stranded resources (Verma et al., "Large-scale cluster management at Google with Borg",
// EuroSys'15): free, but of no use, because the node lacks another resource that pods need beside
// them. Pure.
#pragma once

#include "placement/packing/node_usage.h"
#include "placement/packing/packing_weights.h"
#include "placement/packing/resource_scale.h"

namespace stowage::placement {

// How much more is stranded on the node with the pod than without it, in mean pods. Only a resource
// that the node is there for counts: its accelerators, or else the one that mean pods use up first.
// Pods can use `tolerance` times as much of it beside the other resources as the mean pod does.
//
// With `forgives_remainder`, what mean pods leave over on a full node does not count, and neither
// does less than one mean pod. Otherwise the pod that completes a node pays for a remainder that it
// has not caused, and avoids the exact fit.
double strandedBy(const ResourceScale& scale, const NodeUsage::Node& node,
                  const ResourceScale::Amounts& pod, const PackingWeights::Stranding& weights);

}  // namespace stowage::placement
