// judgeVolumes() checks whether a node can use a pod's volumes. VolumePlan lists the API writes
// that bind or provision them. Pure. Source of the semantics: kube-scheduler
// plugins/volumebinding/binder.go (FindPodVolumes), v1.36.3.
#pragma once

#include <cstdint>
#include <vector>

#include "scheduling/volumes/volume_facts.h"

namespace stowage::scheduling {

// Bits of placement::FilterResult::reasons, in the order in which kube-scheduler lists them.
enum VolumeReason : std::uint64_t {
  kVolumeNodeConflict = 1U << 0,   // a bound volume is not usable from the node
  kVolumeNoMatch = 1U << 1,        // no volume to bind, and none can be made for the node
  kVolumeNoSpace = 1U << 2,        // the driver lacks storage capacity for the node
  kVolumeMissing = 1U << 3,        // a claim is bound to a volume that does not exist
  kVolumeUntranslatable = 1U << 4  // an in-tree volume cannot be translated to CSI
};

// The bindings and provisioning requests, in the order in which they must be written.
struct VolumePlan {
  struct Binding {
    kubeapi::PersistentVolumePtr volume;
    kubeapi::PersistentVolumeClaimPtr claim;
  };
  struct Provision {
    kubeapi::PersistentVolumeClaimPtr claim;
    // A pool with enough capacity, or null if the driver does not track capacity.
    kubeapi::CsiStorageCapacityPtr pool;
    bool by_another = false;  // a pod on another node has asked for the volume
  };
  std::vector<Binding> bindings;
  std::vector<Provision> provisions;
  bool fits = true;
  [[nodiscard]] bool empty() const { return bindings.empty() && provisions.empty(); }
};

struct NodeForVolumes {
  const Symbol& name;
  const kubeapi::Labels& labels;
  const kubeapi::CsiNode* csi = nullptr;  // may be null
};

// Pods on several nodes can use its volume at one time.
bool isSharedByNodes(const kubeapi::PersistentVolumeClaim& claim);

// Returns the VolumeReason bits that rule out the node, or 0 if it fits. In that case it fills
// `plan`, if given. A plan may wait for a shared claim that has selected another node, because the
// members of a gang reserve their volumes together.
std::uint64_t judgeVolumes(const VolumeFacts& facts, const NodeForVolumes& node,
                           VolumePlan* plan = nullptr);

// Whether a node can use a volume. The CSI affinity applies if the node has migrated the plugin.
enum class Reach : std::uint8_t { kUsable, kElsewhere, kUntranslatable };
Reach reachOf(const LocatedVolume& volume, const NodeForVolumes& node);

}  // namespace stowage::scheduling
