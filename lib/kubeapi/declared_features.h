// Declared features: what a kubelet says it can do (node.status.declaredFeatures), and which of it
// a pod needs. Only features that a pod can need for its placement are known here. Pure.
// Source: component-helpers nodedeclaredfeatures/features, v0.38.0-rc.0.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "base/symbols.h"
#include "kubeapi/pod.h"
#include "kubeapi/scheduler_features.h"

namespace stowage::kubeapi {

// A set of bits.
using FeatureSet = std::uint32_t;
// A container has a rule that restarts all containers of the pod when it exits.
inline constexpr FeatureSet kRestartAllContainersOnContainerExits = 1U << 0;
// The pod uses the host's network from a user namespace of its own.
inline constexpr FeatureSet kUserNamespacesHostNetworkSupport = 1U << 1;
// A container mounts a volume with bind mount options.
inline constexpr FeatureSet kVolumeBindMountOptions = 1U << 2;
// A container sets hostCgroupNamespace.
inline constexpr FeatureSet kCgroupNamespacesSupport = 1U << 3;
// A container chooses how its cgroups are mounted.
inline constexpr FeatureSet kCgroupOptions = 1U << 4;
// The pod's podNetwork is Isolated.
inline constexpr FeatureSet kNetworkIsolatedPods = 1U << 5;
// The pod limits its number of processes.
inline constexpr FeatureSet kPerPodPidLimit = 1U << 6;
// A projected volume requests a certificate with an ML-DSA key.
inline constexpr FeatureSet kPodCertificateMldsa = 1U << 7;
// A seccomp profile comes from an OCI registry.
inline constexpr FeatureSet kSecurityProfileOci = 1U << 8;
// A device has skipNodeOperations. This depends on the allocation, so requiredFeatures() omits it.
inline constexpr FeatureSet kDraOptionalNodeOperations = 1U << 9;

FeatureSet requiredFeatures(const Pod& pod, const SchedulerFeatures& features = {});
// Unknown names are left out.
FeatureSet declaredFeatures(std::span<const Symbol> names);
// Sorted, as kube-scheduler lists them: "A, B".
std::string featureNames(FeatureSet features);
// Returns the same names as a list.
std::vector<std::string> featureList(FeatureSet features);

}  // namespace stowage::kubeapi
