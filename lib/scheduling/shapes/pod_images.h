// PodImages: the images that a pod will run, as nodes name them. Value type; pure.
// Source: kube-scheduler plugins/imagelocality/image_locality.go.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "kubeapi/pod.h"
#include "kubeapi/scheduler_features.h"

namespace stowage::scheduling {

struct PodImages {
  // Name and how often the pod uses it, sorted by name.
  std::vector<std::pair<base::Symbol, std::uint32_t>> images;
  // By which the score is divided: containers, and volumes of an image if the features say so.
  std::uint32_t divisor = 0;
  friend bool operator==(const PodImages&, const PodImages&) = default;
};

// Different images of one pod that count; each is looked up for every node, so that a pod with
// thousands of them could stall all others.
inline constexpr std::size_t kMaxPodImages = 100;

// Of init containers, containers and volumes of an image, as far as the features count them.
PodImages podImages(const kubeapi::Pod& pod, const kubeapi::SchedulerFeatures& features = {});
// ":latest" is added to a name without tag and digest.
std::string fullImageName(std::string_view name);

}  // namespace stowage::scheduling
