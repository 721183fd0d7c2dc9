// Creates pods and claims in a VirtualCluster, with what controllers then do before the scheduler
// sees them. `objects` are those from which the cluster was made. Belongs to the cluster's thread.
#pragma once

#include <vector>

#include "simulation/virtual_cluster.h"
#include "simulation/virtual_volumes.h"

namespace stowage::simulation {

// Creates the claim and its volume. If the storage class waits for a pod, it creates no volume.
void createClaim(VirtualCluster& cluster, VolumeController& volumes,
                 const kubeapi::PersistentVolumeClaimPtr& claim);

// Creates the pod, and a claim for each ephemeral volume. The claim copies the entry of `templates`
// with the volume's name, or else the claim of the pod's predecessor, which is deleted. Without
// `volumes`, no claim gets a free volume before its pod is scheduled.
// It also creates a ResourceClaim for each claim template. That claim copies the one that the pod's
// status names, or else the ResourceClaimTemplate in `objects`.
void createPod(VirtualCluster& cluster, const snapshot::ClusterObjects& objects,
               const kubeapi::PodPtr& pod,
               const std::vector<kubeapi::PersistentVolumeClaimPtr>& templates = {},
               VolumeController* volumes = nullptr);

}  // namespace stowage::simulation
