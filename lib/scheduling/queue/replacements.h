// Which new pod takes the place of an evicted one. Pure.
#pragma once

#include <algorithm>

#include "kubeapi/pod.h"

namespace stowage::scheduling {

// Any pod of the same controller does. If the controller's pods have stable names, only that of the
// same name does.
inline bool mayReplace(const kubeapi::Pod& pod, const kubeapi::Pod& evicted) {
  const auto& owners = evicted.meta.owners;
  const auto owner = std::ranges::find_if(owners, &kubeapi::OwnerReference::controller);
  if (owner == owners.end() || pod.meta.ns != evicted.meta.ns) return false;
  const bool by_name = owner->kind.view() == "StatefulSet" || owner->kind.view() == "StatefulGroup";
  return std::ranges::count(pod.meta.owners, *owner) > 0 &&
         (!by_name || pod.meta.name == evicted.meta.name);
}

}  // namespace stowage::scheduling
