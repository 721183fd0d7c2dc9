// Finds the ResourceClaims of a pod, and problems with them that rule out every node. Pure. Source
// of the messages: kube-scheduler plugins/dynamicresources, v1.37.3.
#pragma once

#include <string>
#include <vector>

#include "scheduling/devices/device_state.h"

namespace stowage::scheduling {

inline constexpr std::size_t kMaxClaimConsumers = 256;  // the API server's limit
inline constexpr std::size_t kMaxPodClaims = 256;       // a pod with more is refused

struct PodClaims {
  std::vector<ClaimKey> keys;  // Unique keys in the order of the spec, including missing claims.
  // An error message if a claim does not exist, is being deleted, or belongs to another pod.
  std::string missing;
};
PodClaims claimsOf(const DeviceState& devices, const kubeapi::Pod& pod);

// Returns the message with which PreFilter rejects the pod, or an empty string.
std::string whyClaimsUnusable(const DeviceState& devices, const kubeapi::Pod& pod,
                              const PodClaims& claims);

}  // namespace stowage::scheduling
