// The resources that the scheduler watches. Everything else follows from this table: the informers
// (cmd/scheduler/watch/watches.cc), the input of the scheduling thread (scheduler_input.h), the
// metrics, the reports of missing permissions, and what snapshots and the kubectl plugin read.
//
// To watch another resource, add a line to kWatchedResources. The build then asks for:
//   - EventHandlers::onChange(): what a change means for the cache and for waiting pods
//   - its decoder, if lib/kubeapi has none yet (kubeapi/decoders.h)
//   - encode(), which writes it into snapshots (kubeapi/encode.h)
// The scheduler also needs the permission: charts/stowage/templates/_rules.tpl.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>

#include "kubeapi/node.h"
#include "kubeapi/object_change.h"
#include "kubeapi/pod.h"
#include "kubeapi/pod_group.h"
#include "kubeapi/policy.h"
#include "kubeapi/resource_claims.h"
#include "kubeapi/storage.h"
#include "kubeapi/workloads.h"

namespace stowage::scheduling {

using kubeapi::ObjectChange;

// The feature that is off while a resource cannot be read. It also says how long the first decision
// waits for the first list of the resource.
enum class NeededFor : std::uint8_t {
  kScheduling,        // Waits until the list has arrived.
  kPreemption,        // Waits for the list or for the first error of any kind.
  kVolumes,           // Waits for the list or for a refusal (403, 404).
  kDefaultSpreading,  // Waits like kVolumes. Watched only for Packing or default spreading.
  kPodGroups,         // optional
  kDevices,           // optional
};

// It is normal for a cluster to lack an optional resource or the permission for it. The scheduler
// watches it once it can be listed, and the first decision waits for one attempt to list it.
constexpr bool isOptional(NeededFor needed_for) { return needed_for >= NeededFor::kPodGroups; }

enum class Scope : std::uint8_t { kCluster, kNamespaced };

template <typename T>
struct WatchedResource {
  const char* group;  // "": the core group
  const char* plural;
  const char* kind;
  Scope scope;
  NeededFor needed_for;
  // This is the prefix of the metric label `event`, or "" if changes are not measured.
  const char* event = "";
  const char* version = "v1";

  // Returns, for example, "v1" or "apps/v1".
  [[nodiscard]] std::string apiVersion() const {
    return *group == '\0' ? version : std::string(group) + "/" + version;
  }
};

inline constexpr std::tuple kWatchedResources{
    WatchedResource<kubeapi::Namespace>{"", "namespaces", "Namespace", Scope::kCluster,
                                        NeededFor::kScheduling},
    WatchedResource<kubeapi::Node>{"", "nodes", "Node", Scope::kCluster, NeededFor::kScheduling,
                                   "Node"},
    // The label `event` of a pod depends on whether the pod has a node (event_times.cc).
    WatchedResource<kubeapi::Pod>{"", "pods", "Pod", Scope::kNamespaced, NeededFor::kScheduling},
    WatchedResource<kubeapi::PodDisruptionBudget>{"policy", "poddisruptionbudgets",
                                                  "PodDisruptionBudget", Scope::kNamespaced,
                                                  NeededFor::kPreemption},
    WatchedResource<kubeapi::PersistentVolumeClaim>{"", "persistentvolumeclaims",
                                                    "PersistentVolumeClaim", Scope::kNamespaced,
                                                    NeededFor::kVolumes, "PersistentVolumeClaim"},
    WatchedResource<kubeapi::PersistentVolume>{"", "persistentvolumes", "PersistentVolume",
                                               Scope::kCluster, NeededFor::kVolumes,
                                               "PersistentVolume"},
    WatchedResource<kubeapi::StorageClass>{"storage.k8s.io", "storageclasses", "StorageClass",
                                           Scope::kCluster, NeededFor::kVolumes,
                                           "storage.k8s.io/StorageClass"},
    WatchedResource<kubeapi::CsiNode>{"storage.k8s.io", "csinodes", "CSINode", Scope::kCluster,
                                      NeededFor::kVolumes, "storage.k8s.io/CSINode"},
    WatchedResource<kubeapi::CsiDriver>{"storage.k8s.io", "csidrivers", "CSIDriver",
                                        Scope::kCluster, NeededFor::kVolumes,
                                        "storage.k8s.io/CSIDriver"},
    WatchedResource<kubeapi::CsiStorageCapacity>{
        "storage.k8s.io", "csistoragecapacities", "CSIStorageCapacity", Scope::kNamespaced,
        NeededFor::kVolumes, "storage.k8s.io/CSIStorageCapacity"},
    WatchedResource<kubeapi::VolumeAttachment>{
        "storage.k8s.io", "volumeattachments", "VolumeAttachment", Scope::kCluster,
        NeededFor::kVolumes, "storage.k8s.io/VolumeAttachment"},
    WatchedResource<kubeapi::Service>{"", "services", "Service", Scope::kNamespaced,
                                      NeededFor::kDefaultSpreading},
    WatchedResource<kubeapi::ReplicationController>{"", "replicationcontrollers",
                                                    "ReplicationController", Scope::kNamespaced,
                                                    NeededFor::kDefaultSpreading},
    WatchedResource<kubeapi::ReplicaSet>{"apps", "replicasets", "ReplicaSet", Scope::kNamespaced,
                                         NeededFor::kDefaultSpreading},
    WatchedResource<kubeapi::StatefulSet>{"apps", "statefulsets", "StatefulSet", Scope::kNamespaced,
                                          NeededFor::kDefaultSpreading},
    WatchedResource<kubeapi::PodGroup>{"scheduling.k8s.io", "podgroups", "PodGroup",
                                       Scope::kNamespaced, NeededFor::kPodGroups, "", "v1beta1"},
    WatchedResource<kubeapi::CoschedulingPodGroup>{"scheduling.x-k8s.io", "podgroups", "PodGroup",
                                                   Scope::kNamespaced, NeededFor::kPodGroups, "",
                                                   "v1alpha1"},
    WatchedResource<kubeapi::VolcanoPodGroup>{"scheduling.volcano.sh", "podgroups", "PodGroup",
                                              Scope::kNamespaced, NeededFor::kPodGroups, "",
                                              "v1beta1"},
    WatchedResource<kubeapi::DeviceClass>{"resource.k8s.io", "deviceclasses", "DeviceClass",
                                          Scope::kCluster, NeededFor::kDevices,
                                          "resource.k8s.io/DeviceClass"},
    WatchedResource<kubeapi::ResourceSlice>{"resource.k8s.io", "resourceslices", "ResourceSlice",
                                            Scope::kCluster, NeededFor::kDevices,
                                            "resource.k8s.io/ResourceSlice"},
    WatchedResource<kubeapi::DeviceTaintRule>{
        "resource.k8s.io", "devicetaintrules", "DeviceTaintRule", Scope::kCluster,
        NeededFor::kDevices, "resource.k8s.io/DeviceTaintRule"},
    WatchedResource<kubeapi::ResourceClaim>{"resource.k8s.io", "resourceclaims", "ResourceClaim",
                                            Scope::kNamespaced, NeededFor::kDevices,
                                            "resource.k8s.io/ResourceClaim"},
};

// Calls `visit` with each WatchedResource<T>, in the order of the table.
template <typename Visit>
void forEachWatchedResource(const Visit& visit) {
  std::apply([&](const auto&... each) { (visit(each), ...); }, kWatchedResources);
}

template <typename T>
constexpr const WatchedResource<T>& watchedResource() {
  return std::get<WatchedResource<T>>(kWatchedResources);
}

template <typename T>
concept DeviceResource = watchedResource<T>().needed_for == NeededFor::kDevices;

// Whether the API server lets the scheduler read a resource. Reported after the first list, and
// whenever it changes.
template <typename T>
struct ResourceAccess {
  std::string refusal;  // This is the API server's error, or "" if the resource can be read.
  bool served = true;   // This is false if the cluster lacks the resource.
};

template <typename Table>
struct InputsOf;
template <typename... T>
struct InputsOf<const std::tuple<WatchedResource<T>...>> {
  using Change = std::variant<ObjectChange<T>...>;
  using Access = std::variant<ResourceAccess<T>...>;
};
// A change of an object of any watched resource.
using ResourceChange = InputsOf<decltype(kWatchedResources)>::Change;
using AccessChange = InputsOf<decltype(kWatchedResources)>::Access;

using PodChange = ObjectChange<kubeapi::Pod>;
using NodeChange = ObjectChange<kubeapi::Node>;

// Returns the metric label `event` as a static string, such as "NodeAdd" or
// "storage.k8s.io/CSINodeDelete". Returns "" if changes of the resource are not measured.
template <typename T>
std::string_view changeLabel(const ObjectChange<T>& change) {
  static const std::string kEvent = watchedResource<T>().event;
  static const std::array<std::string, 3> kLabels = {kEvent + "Add", kEvent + "Update",
                                                     kEvent + "Delete"};
  if (kEvent.empty()) return "";
  return kLabels[change.after == nullptr ? 2 : change.before == nullptr ? 0 : 1];
}

}  // namespace stowage::scheduling
