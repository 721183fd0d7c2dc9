// VolumeNeeds lists the volumes of a pod that affect scheduling. It is part of the pod's shape, the
// key for cached filter results. Pods without such volumes have no VolumeNeeds, so it does not keep
// them from sharing a shape. Value type, pure.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "kubeapi/pod.h"
#include "scheduling/volumes/claim_key.h"

namespace stowage::scheduling {

struct VolumeNeeds {
  Symbol ns;
  // Owner of the generic ephemeral volumes; empty without them.
  Symbol pod_name;
  Symbol pod_uid;
  // Claims (those of ephemeral volumes by the name they will have) and in-tree disks.
  std::vector<kubeapi::PodVolume> volumes;
  friend bool operator==(const VolumeNeeds&, const VolumeNeeds&) = default;

  [[nodiscard]] ClaimKey keyOf(const kubeapi::PodVolume& volume) const {
    return {ns, volume.claim_name};
  }
};

// Returns nullopt if no volume of the pod affects scheduling.
std::optional<VolumeNeeds> volumeNeedsOf(const kubeapi::Pod& pod);
std::size_t hashOf(const VolumeNeeds& needs);

// Whether the volume is a persistentVolumeClaim or a generic ephemeral volume.
bool isClaim(const kubeapi::PodVolume& volume);
// Name of the claim behind a volume of the pod; empty when there is none. Source: component-helpers
// storage/ephemeral/ephemeral.go.
Symbol claimNameOf(const kubeapi::Pod& pod, const kubeapi::PodVolume& volume);

}  // namespace stowage::scheduling
