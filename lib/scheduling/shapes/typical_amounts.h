// typicalAmountsOf() estimates a pod's requests before it has a node. DRA devices appear under
// their column names (cache/device_columns.h). The size of a share depends on the device, so the
// estimate uses the most common kind of node that can serve the pod. Single-threaded.
#pragma once

#include "scheduling/cache/cluster_cache.h"
#include "scheduling/shapes/shape.h"

namespace stowage::scheduling {

// Valid until the next call for the shape.
const kubeapi::ResourceAmounts& typicalAmountsOf(ClusterCache& cache, const Shape& shape);

}  // namespace stowage::scheduling
