// The sentence that comes first: why no node takes a pod. Pure function.
#pragma once

#include <string>

#include "explain/explanation.h"

namespace stowage::explain {

// `explanation` has its groups and its room.
std::string whyNowhere(const Explanation& explanation, const kubeapi::Pod& pending,
                       const scheduling::PodInspection& found);

}  // namespace stowage::explain
