// LargeImages tells how much of a pod's large images each node already has. Packing uses it to
// break ties. It is valid until the cluster changes. Single-threaded.
#pragma once

#include <cstdint>
#include <vector>

#include "kubeapi/pod.h"
#include "scheduling/cache/cluster_cache.h"

namespace stowage::scheduling {

class LargeImages {
 public:
  LargeImages(const ClusterCache& cache, const kubeapi::Pod& pod);

  // Returns the total size of the images that this node lacks and another node has.
  [[nodiscard]] std::int64_t bytesMissingOn(placement::NodeIndex node) const;

 private:
  const ClusterCache& cache_;
  std::vector<const ImageState*> images_;
};

}  // namespace stowage::scheduling
