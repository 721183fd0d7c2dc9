// DeviceNeeds describes what a pod's ResourceClaims require of a node. It is part of the pod's
// shape, the key for cached filter results. It holds the claims' content but not their names, so
// that replicas share the results of the allocator. The scheduler computes it again for each
// attempt. Pure.
#pragma once

#include <optional>

#include "dra/allocator.h"
#include "kubeapi/declared_features.h"
#include "kubeapi/resources.h"
#include "scheduling/devices/device_state.h"
#include "scheduling/devices/extended_resources.h"

namespace stowage::scheduling {

// Returns the features that a node must declare to use the allocated devices.
kubeapi::FeatureSet featuresRequiredBy(const kubeapi::Allocation& allocation);
// Whether there can be nodes on which a pod cannot use the allocated devices.
bool restrictsNodes(const kubeapi::Allocation& allocation);

struct DeviceNeeds {
  std::vector<kubeapi::DeviceClaim> unallocated;  // The claims to allocate, without their config.
  std::vector<kubeapi::NodeSelector> allocated;   // The node selectors of the allocated claims.
  std::int64_t allocated_preference = 0;          // The sum of preferenceOf() for allocated claims.
  kubeapi::FeatureSet allocated_features = 0;  // The node features that allocated claims require.
  std::vector<ExtendedRequests> extended;
  bool unusable = false;  // whyClaimsUnusable() rejects the pod on every node.
  bool leftover = false;  // an earlier attempt has left an unusable extended resource claim
  // Tries the fullest shared device first, as the Packing score assumes.
  bool fullest_first = false;

  // Whether a rejection of this pod also applies to other pods with equal needs.
  [[nodiscard]] bool anonymous() const { return !unusable && !leftover && allocated.empty(); }
  [[nodiscard]] bool isExtended(const Symbol& resource) const;
  friend bool operator==(const DeviceNeeds&, const DeviceNeeds&) = default;
};

// `amounts` are the pod's requests. needsDevices() is a cheap check to call before deviceNeedsOf().
bool needsDevices(const DeviceState& devices, const kubeapi::Pod& pod,
                  const kubeapi::ResourceAmounts& amounts);
DeviceNeeds deviceNeedsOf(const DeviceState& devices, const kubeapi::Pod& pod,
                          const kubeapi::ResourceAmounts& amounts);
std::size_t hashOf(const DeviceNeeds& needs);

// Allocations for `unallocated`, then one for the extended resources if the node needs it.
dra::AllocateResult allocateOn(const DeviceState& devices, const DeviceNeeds& needs,
                               const kubeapi::Node& node, dra::AllocateOptions options = {});

// Returns no allocations if the scheduling attempt has used up its work budget for scoring.
std::vector<kubeapi::Allocation> allocationsForScore(const DeviceState& devices,
                                                     const DeviceNeeds& needs,
                                                     const kubeapi::Node& node);

// The allocation of a pod's actual claims. Unlike allocateOn(), it uses their names and config.
struct PodAllocation {
  dra::AllocateResult result;
  std::vector<ClaimKey> claims;  // The claim for each entry of result.allocations.
  // The claim for extended resources. If it has requests, it is the last entry of `claims`.
  kubeapi::DeviceClaim extended;
};
PodAllocation allocateForPod(const DeviceState& devices, const kubeapi::Pod& pod,
                             const DeviceNeeds& needs, const kubeapi::Node& node);

// Counts the entries of firstAvailable that come before the allocated one.
std::int64_t entriesSkipped(const kubeapi::DeviceRequest& request,
                            const kubeapi::Allocation& allocation);
// Higher for earlier entries of firstAvailable: the raw score of DynamicResources.
std::int64_t preferenceOf(const kubeapi::DeviceClaim& claim, const kubeapi::Allocation& allocation);

}  // namespace stowage::scheduling
