// Finds the ResourceClaims and templates through which a pod requests devices. Pure functions.
#pragma once

#include <vector>

#include "snapshot/cluster_objects.h"

namespace stowage::snapshot {

struct ClaimSource {
  // The entry in the pod's spec, or null for the claim of its extended resources.
  const kubeapi::PodResourceClaim* entry = nullptr;
  Symbol name;  // The claim's name. It is empty until the claim is created from the template.
  kubeapi::ResourceClaimPtr claim = {};
  // The spec of the claim or template, or null if that object is missing.
  const kubeapi::DeviceClaim* spec = nullptr;
};
// The pod and the objects outlive the result.
std::vector<ClaimSource> claimSourcesOf(const kubeapi::Pod& pod, const ClusterObjects& objects);

// Returns whether the pod has claims, or requests an extended resource that a DeviceClass serves.
bool asksForDevices(const kubeapi::Pod& pod, const ClusterObjects& objects);

void dropResourceClaims(kubeapi::Pod& pod);

}  // namespace stowage::snapshot
