// Stranded resources (Verma et al., "Large-scale cluster management at Google with Borg",
// EuroSys'15): free, but of no use, because the node lacks another resource that pods need beside
// them. Pure.
#pragma once

#include "placement/packing/node_usage.h"
#include "placement/packing/resource_scale.h"

namespace stowage::placement {

// How much more is stranded on the node with the pod than without it, in mean pods. Only a resource
// that the node is there for counts: its accelerators, or else the one that mean pods use up first.
// Pods can use `tolerance` times as much of it beside the other resources as the mean pod does.
double strandedBy(const ResourceScale& scale, const NodeUsage::Node& node,
                  const ResourceScale::Amounts& pod, double tolerance);

}  // namespace stowage::placement
