// The ResourceClaims of a pod, and what is wrong with them on every node. Pure.
// Texts: kube-scheduler plugins/dynamicresources, v1.37.3.
#pragma once

#include <string>
#include <vector>

#include "scheduling/devices/device_state.h"

namespace stowage::scheduling {

inline constexpr std::size_t kMaxClaimConsumers = 256;  // the API server's limit
inline constexpr std::size_t kMaxPodClaims = 256;       // a pod with more is refused

struct PodClaims {
  std::vector<ClaimKey> keys;  // each once, in the order of the spec; also of missing claims
  std::string missing;         // a claim does not exist yet, is being deleted, or is another pod's
};
PodClaims claimsOf(const DeviceState& devices, const kubeapi::Pod& pod);

// The rejection by PreFilter. Empty: there is none.
std::string whyClaimsUnusable(const DeviceState& devices, const kubeapi::Pod& pod,
                              const PodClaims& claims);

}  // namespace stowage::scheduling
