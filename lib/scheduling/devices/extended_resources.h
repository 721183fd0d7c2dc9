// Extended resources that a DeviceClass serves (KEP-5004). On a node without a device plugin for
// them, they become a ResourceClaim that the scheduler creates. Pure.
#pragma once

#include <span>
#include <vector>

#include "kubeapi/node.h"
#include "kubeapi/resource_claims.h"
#include "scheduling/volumes/claim_key.h"

namespace stowage::scheduling {

// What the containers of a pod request of one such resource.
struct ExtendedRequests {
  Symbol resource;
  std::vector<kubeapi::DeviceRequest> requests;  // none if an earlier attempt has allocated them
  std::vector<kubeapi::ExtendedResourceMapping> mappings;
  friend bool operator==(const ExtendedRequests&, const ExtendedRequests&) = default;
};
ExtendedRequests extendedRequestsOf(const kubeapi::Pod& pod, const Symbol& resource,
                                    const kubeapi::DeviceClass& device_class);

// Returns false if a device plugin of the node offers the resource.
bool isServedByClaim(const Symbol& resource, const kubeapi::Node& node);

// Builds the claim that the pod needs on this node. It has no requests if none is needed.
kubeapi::DeviceClaim extendedClaimOn(std::span<const ExtendedRequests> resources,
                                     const kubeapi::Node& node);

// The claim's name is the same in every attempt, so that a pod never has two such claims.
ClaimKey extendedClaimKey(const kubeapi::Pod& pod);

}  // namespace stowage::scheduling
