// The rules of the eviction webhook. It holds the eviction of a Deployment's last ready pod until a
// new pod is ready, and allows all other evictions.
//
//   evictor ──► reviewEviction() ── annotation ──► heldPodsToRelease() ──► a surge pod starts
//      ▲──── 429 ────┘ on any replica                on the leader
//
// The rules use only cached objects and keep no list of allowed evictions, so that all replicas
// give the same answer. Pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "drains/eviction_attempts.h"
#include "drains/vocabulary.h"

namespace stowage::drains {

struct EvictionVerdict {
  // Only kHeld refuses the eviction.
  enum class Result : std::uint8_t {
    kAllowed,      // The pod needs no protection, or its budget provides it.
    kHeld,         // The evictor must try again.
    kTimedOut,     // The hold has ended without a ready pod.
    kUnprotected,  // It is the last ready pod, but no new pod can start first.
    kError,        // The webhook cannot read the cluster, or cannot record the hold.
  };
  Result result = Result::kAllowed;
  std::string message = {};                       // It is empty for kAllowed.
  std::optional<EvictionAttempts> attempts = {};  // If set, the caller must record them.
};

// The snapshot needs only the pod's Deployment, its pods and their nodes, the objects that
// refer to them, and the cluster's most recently released pod. `earlier` has the attempts before
// this one.
EvictionVerdict reviewEviction(const MoveRules& rules, const kubeapi::PodPtr& pod,
                               const std::optional<EvictionAttempts>& earlier);

// Returns when a hold that began at `since` ends at the latest. The pod's node must be in the
// snapshot.
base::WallTime holdDeadline(const MoveRules& rules, const kubeapi::Pod& pod, base::WallTime since);

// Returns whether the pod is ready on a ready node, and no drain is about to evict it.
bool keepsServing(const kubeapi::Pod& pod, const kubeapi::Node* node);

// Returns whether the webhook has held the pod, and its evictor is still retrying.
bool isHeld(const kubeapi::Pod& pod, base::WallTime now);
// These two apply only to held pods whose node exists.
base::WallTime recordedDeadline(const MoveRules& rules, const kubeapi::Pod& pod);
std::optional<GiveBack> whyGiveUpHold(const MoveRules& rules, const ReleasedPod& released);
// Returns the held pods for which no replacement is starting.
std::vector<kubeapi::PodPtr> heldPodsToRelease(const MoveRules& rules);

}  // namespace stowage::drains
