// The notes that say how long a job is expected to run, and how that suits its node.
#pragma once

#include "explain/explanation.h"

namespace stowage::explain {

// Adds the notes about `out.node`. It adds none if the pod is not packed by its duration.
void noteDuration(const scheduling::PodInspection& found, Explanation& out);

}  // namespace stowage::explain
