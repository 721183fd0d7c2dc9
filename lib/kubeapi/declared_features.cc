#include "kubeapi/declared_features.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

namespace stowage::kubeapi {
namespace {

constexpr std::array<std::pair<std::string_view, FeatureSet>, 10> kFeatureNames = {{
    {"CgroupNamespacesSupport", kCgroupNamespacesSupport},
    {"CgroupOptions", kCgroupOptions},
    {"DRAOptionalNodeOperations", kDraOptionalNodeOperations},
    {"NetworkIsolatedPods", kNetworkIsolatedPods},
    {"PerPodPIDLimit", kPerPodPidLimit},
    {"PodCertificateMLDSA", kPodCertificateMldsa},
    {"RestartAllContainersOnContainerExits", kRestartAllContainersOnContainerExits},
    {"SecurityProfileOCI", kSecurityProfileOci},
    {"UserNamespacesHostNetworkSupport", kUserNamespacesHostNetworkSupport},
    {"VolumeBindMountOptions", kVolumeBindMountOptions},
}};

template <typename Wanted>
bool anyContainer(const Pod& pod, const Wanted& wanted) {
  return std::any_of(pod.spec.containers.begin(), pod.spec.containers.end(), wanted) ||
         std::any_of(pod.spec.init_containers.begin(), pod.spec.init_containers.end(), wanted);
}

}  // namespace

FeatureSet requiredFeatures(const Pod& pod, const SchedulerFeatures& features) {
  if (!features.node_declared_features) return 0;
  FeatureSet required = pod.spec.other_required_features;
  if (anyContainer(pod, [](const Container& container) { return container.restarts_all; })) {
    required |= kRestartAllContainersOnContainerExits;
  }
  if (features.requires_user_namespaces_host_network && pod.spec.host_network &&
      pod.spec.own_users) {
    required |= kUserNamespacesHostNetworkSupport;
  }
  if (features.requires_volume_bind_mount_options &&
      anyContainer(pod, [](const Container& one) { return one.has_bind_mount_options; })) {
    required |= kVolumeBindMountOptions;
  }
  return required;
}

FeatureSet declaredFeatures(std::span<const Symbol> names) {
  FeatureSet features = 0;
  for (const Symbol& name : names) {
    for (const auto& [known, feature] : kFeatureNames) {
      if (name.view() == known) features |= feature;
    }
  }
  return features;
}

std::vector<std::string> featureList(FeatureSet features) {
  std::vector<std::string> names;
  for (const auto& [name, feature] : kFeatureNames) {
    if ((features & feature) != 0) names.emplace_back(name);
  }
  return names;
}

std::string featureNames(FeatureSet features) {
  std::string names;
  for (const std::string& name : featureList(features)) {
    if (!names.empty()) names += ", ";
    names += name;
  }
  return names;
}

}  // namespace stowage::kubeapi
