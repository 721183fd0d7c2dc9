// typicalAmountsOf(): what a pod requests before it has a node, with its devices by the names of
// their columns (cache/device_columns.h). The size of a share depends on the device, so it is that
// on the most common nodes that can serve the pod. Single-threaded.
#pragma once

#include "scheduling/cache/cluster_cache.h"
#include "scheduling/shapes/shape.h"

namespace stowage::scheduling {

// Valid until the next call for the shape.
const kubeapi::ResourceAmounts& typicalAmountsOf(ClusterCache& cache, const Shape& shape);

}  // namespace stowage::scheduling
