// Pure functions that recognize and predict the pod that replaces an evicted pod.
#pragma once

#include <algorithm>

#include "kubeapi/pod.h"

namespace stowage::scheduling {

// Any pod of the same controller may be the replacement. If the controller's pods have stable
// names, the name must also match.
inline bool mayReplace(const kubeapi::Pod& pod, const kubeapi::Pod& evicted) {
  const auto& owners = evicted.meta.owners;
  const auto owner = std::ranges::find_if(owners, &kubeapi::OwnerReference::controller);
  if (owner == owners.end() || pod.meta.ns != evicted.meta.ns) return false;
  const bool by_name = owner->kind.view() == "StatefulSet" || owner->kind.view() == "StatefulGroup";
  return std::ranges::count(pod.meta.owners, *owner) > 0 &&
         (!by_name || pod.meta.name == evicted.meta.name);
}

// What the replacement of a pod will be like. `number` makes its uid unique.
inline kubeapi::PodPtr likelyReplacementOf(const kubeapi::Pod& ended, std::size_t number) {
  auto pod = std::make_shared<kubeapi::Pod>(ended);
  pod->meta.uid = ended.meta.uid.str() + "/replacement-" + std::to_string(number);
  pod->meta.deletion_time.reset();
  pod->spec.node_name = {};
  pod->status = {};
  std::erase_if(pod->spec.volumes, [](const kubeapi::PodVolume& volume) {
    return volume.kind == kubeapi::PodVolume::Kind::kEphemeral;
  });
  return pod;
}

}  // namespace stowage::scheduling
