// Builds the CPU status that the kubelet reports for a container during an in-place resize. A null
// argument means that the kubelet does not report that value.
#pragma once

#include "kubeapi/pod.h"
#include "testing/builders/pod_builder.h"

namespace stowage::testing {

inline kubeapi::ContainerStatus containerStatus(const char* name, const char* actuated,
                                                const char* allocated) {
  kubeapi::ContainerStatus result;
  result.name = name;
  result.has_resources = actuated != nullptr;
  if (actuated != nullptr) result.resource_requests = resources({{"cpu", actuated}});
  if (allocated != nullptr) result.allocated_resources = resources({{"cpu", allocated}});
  return result;
}

}  // namespace stowage::testing
