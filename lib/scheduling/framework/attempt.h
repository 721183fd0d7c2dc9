// Attempt: the pod of one decision, for filters and scores. A view for the time of one call; it
// owns nothing.
#pragma once

#include <span>

#include "kubeapi/pod.h"
#include "scheduling/framework/extender_results.h"
#include "scheduling/outcomes/avoided_nodes.h"
#include "scheduling/shapes/shape_table.h"

namespace stowage::scheduling {

struct Attempt {
  const kubeapi::Pod& pod;
  ShapeId shape = kNoShape;                           // of pod, in the profile's own table
  const ExtenderResults* extender_results = nullptr;  // null: no extender is interested in the pod
  std::span<const AvoidedNode> avoided = {};          // other feasible nodes go first
};

}  // namespace stowage::scheduling
