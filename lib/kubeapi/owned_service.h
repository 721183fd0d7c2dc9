// OwnedService is a Service with its whole spec, which the operator compares with the spec that it
// rendered. It is decoded once, shared, and never changed. The scheduler reads only the selector of
// a Service (workloads.h).
#pragma once

#include <memory>

#include "kubeapi/meta.h"
#include "kubeapi/stowage/stateful_group.h"

namespace stowage::kubeapi {

struct OwnedService {
  ObjectMeta meta;
  group::RawJson spec;  // as the API server sent it
};
using OwnedServicePtr = std::shared_ptr<const OwnedService>;

}  // namespace stowage::kubeapi
