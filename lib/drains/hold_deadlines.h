// How long a hold may last, which depends on who removes the node. The pod's node must be in the
// snapshot. Pure functions.
#pragma once

#include <span>

#include "drains/vocabulary.h"

namespace stowage::drains {

// Returns when a hold that began at `since` ends at the latest.
base::WallTime holdDeadline(const MoveRules& rules, const kubeapi::Pod& pod, base::WallTime since);

// Returns whether Karpenter is launching a node, or has just done so, if nothing changes until
// `time`.
bool isNodeLaunching(const MoveRules& rules, base::WallTime time);

// Karpenter's longer deadline applies only while one of the replacements makes progress. Otherwise
// a pod that waits for the old pod's lock would keep the node for ten minutes, and gain nothing.
bool hasStalled(const MoveRules& rules, const kubeapi::Pod& pod, base::WallTime since,
                std::span<const kubeapi::PodPtr> replacements);

}  // namespace stowage::drains
