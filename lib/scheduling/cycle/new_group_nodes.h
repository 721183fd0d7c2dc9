// An autoscaler launches one node for each pending member of a sharded StatefulGroup, but the nodes
// become ready one after another. The members would crowd onto the first ones, so each of them
// waits once for the others (docs/decisions/0064).
#pragma once

#include "scheduling/state/context.h"

namespace stowage::scheduling {

// Delays the popped pod and returns true if it should wait instead of taking `node` now.
bool waitsForMoreNodes(Context& context, QueuedPod& entry, const kubeapi::Node& node);

}  // namespace stowage::scheduling
