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
  // The divisor of the score: the number of containers, plus image volumes if the features count
  // them.
  std::uint32_t divisor = 0;
  friend bool operator==(const PodImages&, const PodImages&) = default;
};

// Limits the distinct images counted for one pod. Each is looked up for every node, so a pod with
// thousands of images could stall scheduling.
inline constexpr std::size_t kMaxPodImages = 100;

// Collects the images of init containers, containers and, depending on `features`, image volumes.
PodImages podImages(const kubeapi::Pod& pod, const kubeapi::SchedulerFeatures& features = {});
// ":latest" is added to a name without tag and digest.
std::string fullImageName(std::string_view name);

}  // namespace stowage::scheduling
