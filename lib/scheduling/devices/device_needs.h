// DeviceNeeds: what the claims of a pod ask of a node, as a part of its shape. It has their content
// and not their names, so that replicas share the results of the allocator. The scheduler computes
// it again for each attempt. Pure.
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
  std::vector<kubeapi::DeviceClaim> unallocated;  // without their configuration
  std::vector<kubeapi::NodeSelector> allocated;   // where the other claims are available
  std::int64_t allocated_preference = 0;          // preferenceOf() these
  kubeapi::FeatureSet allocated_features = 0;     // what they require of the node
  std::vector<ExtendedRequests> extended;
  bool unusable = false;       // whyClaimsUnusable()
  bool leftover = false;       // an earlier attempt has left an unusable extended resource claim
  bool fullest_first = false;  // Packing assumes that a share takes the fullest device

  // A rejection says the same of other pods with these needs.
  [[nodiscard]] bool anonymous() const { return !unusable && !leftover && allocated.empty(); }
  [[nodiscard]] bool isExtended(const Symbol& resource) const;
  friend bool operator==(const DeviceNeeds&, const DeviceNeeds&) = default;
};

// `amounts` are the pod's requests. The first function is cheap.
bool needsDevices(const DeviceState& devices, const kubeapi::Pod& pod,
                  const kubeapi::ResourceAmounts& amounts);
DeviceNeeds deviceNeedsOf(const DeviceState& devices, const kubeapi::Pod& pod,
                          const kubeapi::ResourceAmounts& amounts);
std::size_t hashOf(const DeviceNeeds& needs);

// Allocations for `unallocated`, then one for the extended resources if the node needs it.
dra::AllocateResult allocateOn(const DeviceState& devices, const DeviceNeeds& needs,
                               const kubeapi::Node& node, dra::AllocateOptions options = {});

// None if the attempt has no steps left for scores.
std::vector<kubeapi::Allocation> allocationsForScore(const DeviceState& devices,
                                                     const DeviceNeeds& needs,
                                                     const kubeapi::Node& node);

// The same for the very claims of a pod, with their names and configuration.
struct PodAllocation {
  dra::AllocateResult result;
  std::vector<ClaimKey> claims;   // of result.allocations
  kubeapi::DeviceClaim extended;  // if it has requests, it is the last of them
};
PodAllocation allocateForPod(const DeviceState& devices, const kubeapi::Pod& pod,
                             const DeviceNeeds& needs, const kubeapi::Node& node);

// The entries of firstAvailable that come before the allocated one.
std::int64_t entriesSkipped(const kubeapi::DeviceRequest& request,
                            const kubeapi::Allocation& allocation);
// Higher for earlier entries of firstAvailable: the raw score of DynamicResources.
std::int64_t preferenceOf(const kubeapi::DeviceClaim& claim, const kubeapi::Allocation& allocation);

}  // namespace stowage::scheduling
