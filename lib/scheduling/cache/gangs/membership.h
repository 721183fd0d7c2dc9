// Finds the gang that a pod belongs to, by the labels and annotations in docs/guides/gangs.md and
// docs/reference/gangs.md. Pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "kubeapi/pod.h"
#include "kubeapi/pod_group.h"

namespace stowage::scheduling {

using base::Symbol;

inline constexpr std::string_view kGangLabel = "stowage.dev/pod-group";
inline constexpr std::string_view kGangMinCount = "stowage.dev/min-count";
inline constexpr std::string_view kGangTopologyKey = "stowage.dev/topology-key";
inline constexpr std::string_view kGangDisruptionMode = "stowage.dev/disruption-mode";
inline constexpr std::string_view kCoschedulingLabel = "scheduling.x-k8s.io/pod-group";

// The API of a gang's PodGroup. kNone: the gang has no object, and its pods describe it.
enum class GangApi : std::uint8_t { kKubernetes, kCoscheduling, kVolcano, kNone };

template <typename T>
constexpr GangApi gangApiOf() {
  if (std::is_same_v<T, kubeapi::CoschedulingPodGroup>) return GangApi::kCoscheduling;
  return std::is_same_v<T, kubeapi::VolcanoPodGroup> ? GangApi::kVolcano : GangApi::kKubernetes;
}

// Returns a name such as "podgroups.scheduling.volcano.sh", or an empty string for kNone.
std::string_view resourceOf(GangApi api);

struct GangKey {
  GangApi api = GangApi::kNone;
  Symbol ns;
  Symbol name;
  bool superseded = false;  // these pods are left over from an earlier controller of the same name
  friend auto operator<=>(const GangKey&, const GangKey&) = default;
  [[nodiscard]] std::string text() const;  // "namespace/name"
};
struct GangKeyHash {
  std::size_t operator()(const GangKey& key) const noexcept {
    return (key.ns.hash() * 31) + key.name.hash();
  }
};

std::optional<GangKey> gangKeyOf(const kubeapi::Pod& pod);

// One run of a job. Succeeded pods count towards the gang's minimum in their own run, but not for a
// later run that uses the same gang.
struct GangRun {
  GangKey gang;
  Symbol owner;    // uid of the pod's JobSet, else of its controller
  Symbol attempt;  // The JobSet's restart attempt.
  friend bool operator==(const GangRun&, const GangRun&) = default;
};
// Returns nullopt if the pod is terminating or in no gang. Pods without a controller share one run,
// which has no owner.
std::optional<GangRun> gangRunOf(const kubeapi::Pod& pod);

// A pod's controller or JobSet. If it is recreated or restarted, it keeps its name and gets another
// `instance`.
struct Creator {
  Symbol name;      // "Job/train"
  Symbol instance;  // the uid of a controller
  friend bool operator==(const Creator&, const Creator&) = default;
};
std::vector<Creator> creatorsOf(const kubeapi::Pod& pod);

// Returns the key of the pod's label or annotation for an unsupported gang API, or an empty string.
std::string_view unknownGangMark(const kubeapi::Pod& pod);

// The unparsed values of Stowage's gang annotations on a pod or PodGroup. Missing ones are empty.
struct GangAnnotations {
  Symbol min_count;
  Symbol topology_key;
  Symbol disruption_mode;
  friend bool operator==(const GangAnnotations&, const GangAnnotations&) = default;
};
GangAnnotations gangAnnotationsOf(const kubeapi::ObjectMeta& meta);

// Returns the Stowage gang key that `key` probably misspells. Returns an empty string if `key` is
// correct or unrelated.
std::string_view intendedGangKey(std::string_view key);
// Returns a warning for each gang label or annotation of the pod that has no effect.
std::vector<std::string> idleGangMarks(const kubeapi::Pod& pod);

}  // namespace stowage::scheduling
