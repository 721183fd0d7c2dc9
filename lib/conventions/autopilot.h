// Recognises the nodes of GKE Autopilot. A pure function.
#pragma once

#include "kubeapi/node.h"

namespace stowage::conventions {

// Google manages these nodes and bills the requests of their pods, so removing or resizing a node
// saves nothing. GKE's own autoscaler recognises them by the same prefix.
inline bool isOfAutopilot(const kubeapi::Node& node) {
  return node.meta.name.view().starts_with("gk3-");
}

}  // namespace stowage::conventions
