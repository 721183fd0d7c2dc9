// ClusterEvent: a change in the cluster that may make waiting pods schedulable. As in
// kube-scheduler's framework, an event is a resource and an action on it. Every filter names the
// events that may help a pod it rejected (EventSet) and then gives a queueing hint for each.
// Source of names and meaning: k8s.io/kube-scheduler framework/types.go, v1.36.3.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <limits>
#include <span>
#include <string_view>
#include <vector>

#include "kubeapi/pod.h"
#include "kubeapi/storage.h"
#include "scheduling/cache/node_info.h"

namespace stowage::scheduling {

enum class EventResource : std::uint8_t {
  kNode,
  kAssignedPod,  // a pod on a node
  kNamespace,
  kPersistentVolumeClaim,
  kPersistentVolume,
  kStorageClass,
  kCsiNode,
  kCsiDriver,
  kCsiStorageCapacity,
  kVolumeAttachment,
  kResourceClaim,  // kUpdate means that the claim's devices were freed.
  kResourceSlice,  // kUpdate means any change of devices, including one by a taint rule.
};
inline constexpr std::size_t kEventResources = 12;

// Actions are bits: one update can be several actions at once. Updates that no filter reads are no
// events.
enum class ActionType : std::uint32_t {
  kNone = 0,
  kAdd = 1U << 0,  // For a pod, this means that it was assigned to a node.
  kDelete = 1U << 1,
  kUpdate = 1U << 2,  // any update, for resources without actions of their own below
  // The API server lets the scheduler read the resource again.
  kReadable = 1U << 3,
  // Nodes.
  kUpdateNodeAllocatable = 1U << 4,
  kUpdateNodeLabel = 1U << 5,
  kUpdateNodeTaint = 1U << 6,  // taints or spec.unschedulable
  kUpdateNodeDeclaredFeature = 1U << 7,
  // Assigned pods.
  kUpdatePodLabel = 1U << 8,
  kUpdatePodScaleDown = 1U << 9,           // the pod requests less than before
  kUpdatePodDeletionTimestamp = 1U << 10,  // the pod has begun to terminate
  // Set together with kUpdate when the zone or region labels of a PersistentVolume change.
  kUpdateVolumeZone = 1U << 11,
  // CSINodes.
  kUpdateVolumeLimit = 1U << 12,      // A driver's volume limit was raised or removed.
  kUpdateMigratedPlugins = 1U << 13,  // the list of in-tree plugins that CSI drivers replace
};
constexpr ActionType operator|(ActionType a, ActionType b) {
  return static_cast<ActionType>(static_cast<std::uint32_t>(a) | static_cast<std::uint32_t>(b));
}
constexpr ActionType& operator|=(ActionType& a, ActionType b) { return a = a | b; }
constexpr bool anyOf(ActionType actions, ActionType wanted) {
  return (static_cast<std::uint32_t>(actions) & static_cast<std::uint32_t>(wanted)) != 0;
}

// The events that a filter wants to be asked about (upstream: EventsToRegister).
class EventSet {
 public:
  struct Entry {
    EventResource resource;
    ActionType actions;
  };
  constexpr EventSet(std::initializer_list<Entry> entries) {
    for (const Entry& entry : entries) actions_[index(entry.resource)] |= entry.actions;
  }
  [[nodiscard]] constexpr ActionType of(EventResource resource) const {
    return actions_[index(resource)];
  }

 private:
  static constexpr std::size_t index(EventResource resource) {
    return static_cast<std::size_t>(resource);
  }
  std::array<ActionType, kEventResources> actions_{};
};

// An event that has happened, with the objects that queueing hints read. A view for the time of one
// call; it owns nothing.
struct ClusterEvent {
  EventResource resource = EventResource::kNode;
  ActionType actions = ActionType::kNone;
  // The value of kube-scheduler's metric label `event`. Must be a string literal.
  std::string_view label;

  // The node after the event, or null if it is not in the cluster. For a pod event, the pod's node.
  const NodeView* node = nullptr;
  // The node before it was updated or deleted.
  const kubeapi::Node* old_node = nullptr;
  std::span<const placement::Amount> old_allocatable;     // Set for kUpdateNodeAllocatable.
  const std::vector<kubeapi::HostPort>* freed = nullptr;  // host ports that the pod held
  // The assigned pod before and after the event. `pod_before` is null for kAdd, `pod_after` for
  // kDelete, and both are null for kUpdatePodScaleDown.
  const kubeapi::Pod* pod_before = nullptr;
  const kubeapi::Pod* pod_after = nullptr;
  // Only pods of at most this priority are concerned.
  std::int32_t highest_priority = std::numeric_limits<std::int32_t>::max();
  // The changed object, if the event is about one of these kinds. Null for a deleted StorageClass.
  const kubeapi::PersistentVolumeClaim* claim = nullptr;
  const kubeapi::StorageClass* storage_class = nullptr;
  const kubeapi::VolumeAttachment* attachment = nullptr;
  // The work budget that the hints of all waiting pods share. Once it is used up, hints assume that
  // the event may help.
  mutable std::int64_t steps = 50'000;

  [[nodiscard]] bool is(EventResource of, ActionType any_of) const {
    return resource == of && anyOf(actions, any_of);
  }
  [[nodiscard]] bool isIn(const EventSet& events) const {
    return anyOf(actions, events.of(resource));
  }
};

}  // namespace stowage::scheduling
