// Writes the first sentence about a pod that fits on no node. The function is pure.
#pragma once

#include <string>

#include "explain/explanation.h"

namespace stowage::explain {

// The caller must have filled in `groups` and `free_capacity` of the explanation.
std::string whyNoNodeFits(const Explanation& explanation, const kubeapi::Pod& pending,
                          const scheduling::PodInspection& found);

}  // namespace stowage::explain
