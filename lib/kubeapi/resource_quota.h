// ResourceQuota: how much the pods of a namespace may request together. Decoded once, shared, never
// changed. Source: core/v1 types.go.
#pragma once

#include <memory>

#include "kubeapi/meta.h"
#include "kubeapi/pod.h"

namespace stowage::kubeapi {

struct ResourceQuota {
  ObjectMeta meta;
  ResourceList hard;    // of the spec
  ResourceList used;    // of the status
  bool scoped = false;  // it counts only some pods
};
using ResourceQuotaPtr = std::shared_ptr<const ResourceQuota>;

}  // namespace stowage::kubeapi
