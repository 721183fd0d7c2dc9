// Which objects of resource.k8s.io pods need and the input lacks, and whether the cluster may have
// them all the same. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "snapshot/snapshot.h"

namespace stowage::snapshot {

// Returns the command that saves the objects of DRA. It omits devicetaintrules, because kubectl
// prints nothing if the cluster lacks one of the resources.
std::string saveDevicesCommand();

struct AbsentObject {
  std::string resource;  // "resourceclaims"
  std::string text;      // "ResourceClaim gpu"
};
// Returns the objects that the pod's claims need and `objects` lacks.
std::vector<AbsentObject> absentForClaims(const kubeapi::Pod& pod, const ClusterObjects& objects);
// Like absentForClaims(), but also covers extended resources. It returns only objects whose
// resource was not read completely, so they may exist in the cluster.
std::vector<AbsentObject> unreadForDevices(const kubeapi::Pod& pod, const ClusterObjects& objects,
                                           const InputReport& input);

// Returns whether a ResourceClaim of a bound, unfinished pod is missing.
bool lacksClaimsInUse(const ClusterObjects& objects);
// Why devices that look free may be in use; empty: nothing says so.
std::string whyDevicesMayBeTaken(const Snapshot& snapshot);

// For the first request that no device matches: whether its class, selectors or capacity are the
// cause. Empty: there is no such request.
std::string whyNoDeviceMatches(const kubeapi::Pod& pod, const ClusterObjects& objects);

}  // namespace stowage::snapshot
