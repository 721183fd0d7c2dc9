// What the cluster does with a claim that is not bound: it binds the claim to a free volume, or
// provisions one. For some classes it waits until the scheduler has chosen a node. Not thread safe.
#pragma once

#include <string>
#include <vector>

#include "scheduling/ports.h"
#include "snapshot/cluster_objects.h"

namespace stowage::simulation {

using base::Symbol;

struct BoundClaim {
  std::string error;  // not empty: nothing else is set
  kubeapi::ObjectChange<kubeapi::PersistentVolume> volume;
  kubeapi::ObjectChange<kubeapi::PersistentVolumeClaim> claim;
};

// `version`: the resource version of what changes.
BoundClaim bindClaim(const snapshot::ClusterObjects& objects, const scheduling::ObjectWrite& write,
                     const std::string& version);

// Source of the semantics: kubernetes pkg/controller/volume/persistentvolume, v1.37.3.
class VolumeController {
 public:
  struct NewClaim {
    BoundClaim bound;
    std::string note;  // why it never binds, or what was assumed
  };

  // This controller provisions volumes, but binds no existing ones. `objects` must outlive it.
  explicit VolumeController(const snapshot::ClusterObjects& objects) : objects_(objects) {}
  // This controller also binds the free volumes of `objects`. `all_classes` says that `objects` has
  // all StorageClasses of the cluster.
  VolumeController(const snapshot::ClusterObjects& objects, bool all_classes);

  // A new claim as it is when its pod is scheduled. If its class may exist, but is not known, it
  // gets a volume that any node can use.
  NewClaim create(const kubeapi::PersistentVolumeClaimPtr& claim);

 private:
  kubeapi::PersistentVolumePtr takeVolume(const kubeapi::PersistentVolumeClaim& claim);

  const snapshot::ClusterObjects& objects_;
  bool all_classes_ = false;
  std::vector<kubeapi::PersistentVolumePtr> free_;  // reserved ones first, then the smallest
};

// The newest class that is marked as the default. Empty: there is none.
Symbol defaultStorageClass(const snapshot::ClusterObjects& objects);

}  // namespace stowage::simulation
