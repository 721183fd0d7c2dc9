// ImageLocality: prefers nodes that have the pod's images. Single-threaded; reads the ClusterCache,
// which outlives it.
// Source: kube-scheduler plugins/imagelocality/image_locality.go, v1.36.3.
#pragma once

#include "scheduling/cache/cluster_cache.h"
#include "scheduling/framework/plugin.h"

namespace stowage::scheduling {

class ImageLocality final : public ScorePlugin {
 public:
  // Makes `cache` start tracking the images of nodes.
  explicit ImageLocality(ClusterCache& cache);
  [[nodiscard]] bool readsImages() const override { return true; }
  [[nodiscard]] bool applies(const Shape& shape) const override;
  [[nodiscard]] std::int64_t score(const Shape& shape, const NodeView& node) override;
  // Scores depend on the sizes of the pod's images, how many nodes hold them, and the number of
  // nodes.
  [[nodiscard]] std::uint64_t epoch(const Shape& shape) const override;

 private:
  const ClusterCache& cache_;
};

}  // namespace stowage::scheduling
