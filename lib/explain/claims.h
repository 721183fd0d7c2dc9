// Claims: the PersistentVolumeClaims of a pod with the volumes behind them, as the objects show
// them. Plain values.
#pragma once

#include <string>
#include <vector>

#include "explain/cluster_facts.h"
#include "kubeapi/storage.h"

namespace stowage::explain {

struct PodClaim {
  Symbol name;
  kubeapi::PersistentVolumeClaimPtr claim;  // null: it does not exist
  kubeapi::PersistentVolumePtr volume;      // null: the claim has none, or it does not exist
  bool waits_for_pod = false;               // its class binds it when the pod is placed
};

std::vector<PodClaim> claimsOf(const snapshot::ClusterObjects& objects, const kubeapi::Pod& pod);

// "topology.kubernetes.io/zone=a": where the volume can be used; empty: everywhere.
std::string placeOf(const kubeapi::PersistentVolume& volume);
// The node whose disk holds the volume, as its node affinity names it; empty: it is no local
// volume.
std::string homeOf(const kubeapi::PersistentVolume& volume);
// No new node can have the data of one of its volumes.
bool hasLocalVolume(const snapshot::ClusterObjects& objects, const kubeapi::Pod& pod);

}  // namespace stowage::explain
