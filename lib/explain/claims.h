// Looks up the PersistentVolumeClaims of a pod, and their volumes. The functions are pure.
#pragma once

#include <string>
#include <vector>

#include "explain/cluster_facts.h"
#include "kubeapi/storage.h"

namespace stowage::explain {

struct PodClaim {
  Symbol name;
  kubeapi::PersistentVolumeClaimPtr claim;  // It is null if the claim does not exist.
  kubeapi::PersistentVolumePtr volume;      // It is null if no such volume is bound.
  bool waits_for_pod = false;               // The class has WaitForFirstConsumer.
};

std::vector<PodClaim> claimsOf(const snapshot::ClusterObjects& objects, const kubeapi::Pod& pod);

// Says where the volume can be used, as in "topology.kubernetes.io/zone=a". Returns an empty string
// if it can be used everywhere.
std::string topologyTextOf(const kubeapi::PersistentVolume& volume);
// Returns the node that the affinity of a local volume names, or an empty string for other volumes.
std::string localNodeOf(const kubeapi::PersistentVolume& volume);
// Returns whether the pod has a volume that is tied to one node, so that a new node cannot help.
bool hasLocalVolume(const snapshot::ClusterObjects& objects, const kubeapi::Pod& pod);

}  // namespace stowage::explain
