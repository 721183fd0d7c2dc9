// Finds the owner that manages an object.
#pragma once

#include "kubeapi/meta.h"

namespace stowage::kubeapi {

// Returns the owner reference that has `controller: true`, or null if there is none.
inline const OwnerReference* controllerOf(const ObjectMeta& meta) {
  for (const OwnerReference& owner : meta.owners) {
    if (owner.controller) return &owner;
  }
  return nullptr;
}

}  // namespace stowage::kubeapi
