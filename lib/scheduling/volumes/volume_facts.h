// VolumeFacts holds the node-independent facts about a pod's volumes: which claims are bound, which
// wait for the scheduler, and which volumes or classes could serve them. It is immutable, is used
// only by the thread that built it, and is valid while volumeEpoch() is unchanged. Source of the
// semantics: kube-scheduler plugins/volumebinding/{volume_binding,binder}.go, plugins/volumezone,
// and component-helpers storage/volume/pv_helpers.go, v1.36.3.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "scheduling/volumes/attachable.h"
#include "scheduling/volumes/csi_migration.h"
#include "scheduling/volumes/storage_state.h"
#include "scheduling/volumes/topology_index.h"
#include "scheduling/volumes/volume_needs.h"

namespace stowage::scheduling {

// A volume, and its translated node affinity for nodes that have migrated its plugin to CSI.
struct LocatedVolume {
  kubeapi::PersistentVolumePtr object;
  const MigratedPlugin* plugin = nullptr;  // null: nothing to translate
  std::optional<kubeapi::NodeSelector> csi_affinity;
  std::string untranslatable;  // Why the translation to CSI failed, if it did.
};

LocatedVolume locatedVolume(const kubeapi::PersistentVolumePtr& object);

// A bound claim, in the order of the pod's volumes.
struct BoundClaim {
  ClaimKey claim;
  LocatedVolume volume;  // Its `object` is null if the claim's volume does not exist.
};

// Whether and where a StorageClass can provision a volume for a claim.
struct Provisioning {
  bool possible = false;                              // it has a provisioner
  kubeapi::StorageClassPtr cls;                       // null only when not possible
  bool limited = false;                               // the driver tracks capacity
  std::vector<kubeapi::CsiStorageCapacityPtr> pools;  // of the class, large enough for the claim
  TopologyIndex pools_by_topology;
};

// An unbound claim whose class has the binding mode WaitForFirstConsumer.
struct DelayedClaim {
  kubeapi::PersistentVolumeClaimPtr claim;
  Symbol selected_node;                   // If set, the volume must be provisioned for this node.
  kubeapi::PersistentVolumePtr prebound;  // A volume whose claimRef already names this claim.
  std::vector<kubeapi::PersistentVolumePtr> candidates;  // free and matching, smallest first
  TopologyIndex candidates_by_topology;
  Provisioning provisioning;
};

// The node's label `key` must have one of these values.
struct ZoneRule {
  Symbol key;
  std::vector<Symbol> values;
};

struct VolumeFacts {
  std::uint64_t epoch = 0;
  // The messages with which VolumeRestrictions, VolumeBinding and VolumeZone reject the pod for all
  // nodes, worded as in kube-scheduler. Each is empty if its plugin does not.
  std::string restrictions_reject;
  std::string binding_reject;
  std::string zone_reject;

  std::vector<ClaimKey> exclusive;  // ReadWriteOncePod
  std::vector<BoundClaim> bound;
  // Claims with a selected node come first, then the others by size.
  std::vector<DelayedClaim> delayed;
  std::vector<ZoneRule> zones;
  std::vector<Attachable> attachables;
  std::string attach_error;  // Why a volume cannot be counted towards attachment limits.
};

// Returns a hash that changes when a storage object behind the facts changes. It ignores nodes.
std::uint64_t volumeEpoch(const StorageState& storage, const VolumeNeeds& needs);
std::shared_ptr<const VolumeFacts> makeVolumeFacts(const StorageState& storage,
                                                   const VolumeNeeds& needs);

// The pod owns the claim of its ephemeral volume.
bool ownedBy(const kubeapi::PersistentVolumeClaim& claim, const Symbol& pod_uid);
std::vector<ZoneRule> zoneRulesOf(const kubeapi::PersistentVolume& volume);

}  // namespace stowage::scheduling
