// Which pod group a pod belongs to. The only file that knows the labels and annotations of gangs;
// docs/gangs.md lists them. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <type_traits>

#include "kubeapi/pod.h"
#include "kubeapi/pod_group.h"

namespace stowage::scheduling {

using base::Symbol;

inline constexpr std::string_view kGroupLabel = "stowage.dev/pod-group";
inline constexpr std::string_view kGroupMinCount = "stowage.dev/min-count";
inline constexpr std::string_view kGroupTopologyKey = "stowage.dev/topology-key";
inline constexpr std::string_view kGroupDisruptionMode = "stowage.dev/disruption-mode";
inline constexpr std::string_view kCoschedulingLabel = "scheduling.x-k8s.io/pod-group";

// The API of a group's PodGroup. kNone: the group has no object, and its pods describe it.
enum class GroupApi : std::uint8_t { kKubernetes, kCoscheduling, kVolcano, kNone };

template <typename T>
constexpr GroupApi groupApiOf() {
  if (std::is_same_v<T, kubeapi::CoschedulingPodGroup>) return GroupApi::kCoscheduling;
  return std::is_same_v<T, kubeapi::VolcanoPodGroup> ? GroupApi::kVolcano : GroupApi::kKubernetes;
}

// "podgroups.scheduling.volcano.sh"; empty for kNone.
std::string_view resourceOf(GroupApi api);

struct GroupKey {
  GroupApi api = GroupApi::kNone;
  Symbol ns;
  Symbol name;
  friend bool operator==(const GroupKey&, const GroupKey&) = default;
};
struct GroupKeyHash {
  std::size_t operator()(const GroupKey& key) const noexcept {
    return (key.ns.hash() * 31) + key.name.hash();
  }
};

std::optional<GroupKey> groupKeyOf(const kubeapi::Pod& pod);

// One run of a job. Its pods that have succeeded count for its other pods, but not for a later run
// that uses the same group.
struct GroupRun {
  GroupKey group;
  Symbol owner;    // uid of the pod's JobSet, else of its controller
  Symbol attempt;  // of the JobSet
  friend bool operator==(const GroupRun&, const GroupRun&) = default;
};
// nullopt: the pod is no member, has no controller, or is in a PodGroup of Kubernetes.
std::optional<GroupRun> groupRunOf(const kubeapi::Pod& pod);

// The label or annotation of a gang that Stowage cannot read. Empty: the pod has none.
std::string_view unknownGroupMark(const kubeapi::Pod& pod);

// Our annotations, as they are written on a pod or a PodGroup. Empty: absent.
struct GroupAnnotations {
  Symbol min_count;
  Symbol topology_key;
  Symbol disruption_mode;
  friend bool operator==(const GroupAnnotations&, const GroupAnnotations&) = default;
};
GroupAnnotations groupAnnotationsOf(const kubeapi::ObjectMeta& meta);

}  // namespace stowage::scheduling
