// Released pods: taken from their ReplicaSet, so that it creates the next pod while they still run.
// docs/reference/drains.md has the format. Pure functions.
//
//   label pod-template-hash            ── releasePatch() ──►   no such label
//   controller: the ReplicaSet         ◄─ giveBackPatch() ──   controller: the Deployment
//                                                              annotation stowage.dev/released
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "kubeapi/pod.h"

namespace stowage::snapshot {

inline constexpr const char* kTemplateHash = "pod-template-hash";
inline constexpr const char* kReleased = "stowage.dev/released";
// This annotation holds the earliest time of the next release. A pod gets it when it is given back
// to its ReplicaSet while its node is still cordoned.
inline constexpr const char* kNoReleaseBefore = "stowage.dev/no-release-before";

// The chart's admission policy allows only this deletion cost. It is unusual, so that the scheduler
// never removes a cost that a user has set.
inline constexpr std::int32_t kSurgeDeletionCost = -2147483601;

struct Release {
  enum class Purpose : std::uint8_t { kRebalancing, kDrain };

  kubeapi::OwnerReference replica_set;
  base::Symbol hash;
  Purpose purpose = Purpose::kRebalancing;
  base::WallTime since{};
  base::WallTime until{};  // Only for information, because the pod's owner can edit it.
  // The replica count of the Deployment at the release. Earlier versions did not record it.
  std::optional<std::size_t> replicas = {};
  // When a drain last evicted a pod from the node. It tells the next leader about that drain.
  std::optional<base::WallTime> last_eviction = {};
};
const char* purposeName(Release::Purpose purpose);

// nullopt: the pod is not released. A copy of a released pod is not, since it has another uid.
std::optional<Release> releaseOf(const kubeapi::Pod& pod);
// Returns the release of a pod that was restored from a backup while it was released. Such a pod
// has a new UID, and the UID of its ReplicaSet is unknown.
std::optional<Release> restoredReleaseOf(const kubeapi::Pod& pod);
// Returns whether the pod has the deletion cost that deletionCostPatch() sets.
bool hasSurgeDeletionCost(const kubeapi::Pod& pod);
// nullopt: the pod lacks the annotation, or that is no time.
std::optional<base::WallTime> noReleaseBefore(const kubeapi::Pod& pod);

// The pod as giveBackPatch() leaves it.
kubeapi::Pod givenBack(const kubeapi::Pod& pod, const Release& release);

// Strategic merge patches. Each applies only to this resourceVersion of the pod.
std::string releasePatch(const kubeapi::Pod& pod, const Release& release,
                         const kubeapi::OwnerReference& deployment);
std::string giveBackPatch(const kubeapi::Pod& pod, const Release& release,
                          std::optional<base::WallTime> no_release_before = std::nullopt);
std::string allowReleasePatch(const kubeapi::Pod& pod);
// Makes the ReplicaSet delete this pod before its other ready pods, or removes that annotation.
std::string deletionCostPatch(const kubeapi::Pod& pod, bool delete_first);

}  // namespace stowage::snapshot
