#include "scheduling/cycle/storage_events.h"

#include <algorithm>

#include "kubeapi/kept_annotations.h"
#include "scheduling/state/requeue.h"
#include "scheduling/volumes/csi_migration.h"
#include "scheduling/volumes/volume_facts.h"
#include "scheduling/volumes/volume_needs.h"
#include "scheduling/watched_resources.h"

namespace stowage::scheduling {
namespace {

using kubeapi::CsiNode;

bool sameRules(const std::vector<ZoneRule>& a, const std::vector<ZoneRule>& b) {
  return std::equal(
      a.begin(), a.end(), b.begin(), b.end(),
      [](const ZoneRule& x, const ZoneRule& y) { return x.key == y.key && x.values == y.values; });
}

// Null when the driver is not registered there.
const kubeapi::CsiNodeDriver* findDriver(const CsiNode& node, const Symbol& name) {
  for (const kubeapi::CsiNodeDriver& each : node.drivers) {
    if (each.name == name) return &each;
  }
  return nullptr;
}

// Returns whether a driver is new on the node, or its volume limit was raised or removed.
// kube-scheduler ignores new drivers without a limit.
bool raisesALimit(const CsiNode& before, const CsiNode& after) {
  const auto raised = [&](const kubeapi::CsiNodeDriver& driver) {
    const auto* old = findDriver(before, driver.name);
    return old == nullptr || driver.volume_limit.value_or(0) > old->volume_limit.value_or(0);
  };
  const auto lifted = [&](const kubeapi::CsiNodeDriver& driver) {
    const auto* now = findDriver(after, driver.name);
    return driver.volume_limit && (now == nullptr || !now->volume_limit);
  };
  return std::any_of(after.drivers.begin(), after.drivers.end(), raised) ||
         std::any_of(before.drivers.begin(), before.drivers.end(), lifted);
}

bool sameMigration(const CsiNode& a, const CsiNode& b) {
  static const Symbol annotation(kubeapi::kMigratedPlugins);
  const Symbol* one = a.meta.annotations.find(annotation);
  const Symbol* other = b.meta.annotations.find(annotation);
  return (one == nullptr ? Symbol() : *one) == (other == nullptr ? Symbol() : *other);
}

template <typename T>
ActionType actionOf(const ObjectChange<T>& change) {
  if (change.after == nullptr) return ActionType::kDelete;
  return change.before == nullptr ? ActionType::kAdd : ActionType::kUpdate;
}

const std::optional<kubeapi::Quantity>& limitOf(const kubeapi::CsiStorageCapacity& pool) {
  return pool.maximum_volume_size ? pool.maximum_volume_size : pool.capacity;
}

// Each overload converts a change into a queue event. An event without actions requeues no pod.

ClusterEvent eventOf(const ObjectChange<kubeapi::PersistentVolumeClaim>& change) {
  ClusterEvent event;
  event.resource = EventResource::kPersistentVolumeClaim;
  event.actions = actionOf(change);
  event.claim = change.latest().get();
  return event;
}

ClusterEvent eventOf(const ObjectChange<kubeapi::PersistentVolume>& change) {
  ClusterEvent event;
  event.resource = EventResource::kPersistentVolume;
  event.actions = actionOf(change);
  if (event.actions == ActionType::kUpdate &&
      !sameRules(zoneRulesOf(*change.before), zoneRulesOf(*change.after))) {
    event.actions |= ActionType::kUpdateVolumeZone;
  }
  return event;
}

ClusterEvent eventOf(const ObjectChange<kubeapi::StorageClass>& change) {
  ClusterEvent event;
  event.resource = EventResource::kStorageClass;
  event.storage_class = change.after.get();
  const ActionType action = actionOf(change);
  if (action != ActionType::kUpdate ||
      !(change.before->allowed_topologies == change.after->allowed_topologies)) {
    event.actions = action;
  }
  return event;
}

// When a CSINode is deleted, no limit is known there any more, and no plugin is migrated.
ClusterEvent eventOf(const ObjectChange<CsiNode>& change) {
  ClusterEvent event;
  event.resource = EventResource::kCsiNode;
  if (actionOf(change) != ActionType::kUpdate) {
    event.actions = actionOf(change);
    return event;
  }
  if (raisesALimit(*change.before, *change.after)) event.actions |= ActionType::kUpdateVolumeLimit;
  if (!sameMigration(*change.before, *change.after))
    event.actions |= ActionType::kUpdateMigratedPlugins;
  return event;
}

// Pods are requeued if the driver stops tracking capacity, or is no longer required on their node.
// Deleting the CSIDriver has both effects.
ClusterEvent eventOf(const ObjectChange<kubeapi::CsiDriver>& change) {
  ClusterEvent event;
  event.resource = EventResource::kCsiDriver;
  event.label = "storage.k8s.io/CSIDriverUpdate";
  const kubeapi::CsiDriver none;
  const kubeapi::CsiDriver& before = change.before != nullptr ? *change.before : none;
  const kubeapi::CsiDriver& after = change.after != nullptr ? *change.after : none;
  const bool was_needed =
      before.prevent_pod_scheduling_if_missing && !after.prevent_pod_scheduling_if_missing;
  if ((before.storage_capacity && !after.storage_capacity) || was_needed) {
    event.actions = ActionType::kUpdate;
  }
  return event;
}

// Helps when a storage pool is new or larger.
ClusterEvent eventOf(const ObjectChange<kubeapi::CsiStorageCapacity>& change) {
  ClusterEvent event;
  event.resource = EventResource::kCsiStorageCapacity;
  if (change.after == nullptr) return event;
  if (change.before != nullptr) {
    const auto& now = limitOf(*change.after);
    const auto& old = limitOf(*change.before);
    if (!now || (old && now->value() <= old->value())) return event;
  }
  event.actions = actionOf(change);
  return event;
}

ClusterEvent eventOf(const ObjectChange<kubeapi::VolumeAttachment>& change) {
  ClusterEvent event;
  event.resource = EventResource::kVolumeAttachment;
  if (change.after == nullptr && change.before != nullptr) event.actions = ActionType::kDelete;
  event.attachment = change.before.get();
  return event;
}

}  // namespace

void requeueAfterStorageChange(Context& context, const StorageChange& change) {
  std::visit(
      [&](const auto& each) {
        ClusterEvent event = eventOf(each);
        if (event.actions == ActionType::kNone) return;
        if (event.label.empty()) event.label = changeLabel(each);
        requeuePods(context, event);
      },
      change);
}

std::optional<std::string> storageOutageOf(const StorageState& storage, const kubeapi::Pod& pod) {
  const auto& volumes = pod.spec.volumes;
  const bool attaches =
      std::any_of(volumes.begin(), volumes.end(), [](const kubeapi::PodVolume& volume) {
        return isClaim(volume) || migratedPlugin(volume.kind) != nullptr;
      });
  if (!attaches) return std::nullopt;
  for (std::size_t i = 0; i < kStorageKinds; ++i) {
    const auto kind = static_cast<StorageKind>(i);
    const std::string& why = storage.outage(kind);
    if (why.empty()) continue;
    return "cannot read " + std::string(resourceNameOf(kind)) +
           ", which decide where pods with persistent volumes may run: " + why;
  }
  return std::nullopt;
}

}  // namespace stowage::scheduling
