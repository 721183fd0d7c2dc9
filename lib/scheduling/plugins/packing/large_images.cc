#include "scheduling/plugins/packing/large_images.h"

#include "placement/weighted_fractions.h"
#include "scheduling/shapes/pod_images.h"

namespace stowage::scheduling {

LargeImages::LargeImages(const ClusterCache& cache, const kubeapi::Pod& pod) : cache_(cache) {
  // A smaller image is pulled within seconds, which is not worth a search of all nodes.
  constexpr std::int64_t kMinBytes = std::int64_t{256} << 20;
  if (cache.images().size() == 0) return;
  for (const auto& [name, uses] : podImages(pod, cache.features()).images) {
    const ImageState* image = cache.images().find(name);
    // Nodes report full names, while pods often leave out Docker Hub's prefix.
    if (image == nullptr) {
      const bool has_owner = name.view().find('/') != std::string_view::npos;
      image = cache.images().find((has_owner ? "docker.io/" : "docker.io/library/") + name.str());
    }
    if (image != nullptr && image->bytes >= kMinBytes) images_.push_back(image);
  }
}

std::int64_t LargeImages::bytesMissingOn(placement::NodeIndex node) const {
  std::int64_t bytes = 0;
  for (const ImageState* image : images_) {
    if (!ImageStates::has(cache_.nodeAt(node).images, image))
      bytes = placement::saturatedSum(bytes, image->bytes);
  }
  return bytes;
}

}  // namespace stowage::scheduling
