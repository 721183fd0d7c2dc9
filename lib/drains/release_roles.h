// Says what each released pod is released for, and whether that purpose has ended. Pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "drains/drain_signs.h"
#include "drains/vocabulary.h"

namespace stowage::drains {

enum class Role : std::uint8_t {
  kHeld,      // The webhook has held its eviction.
  kDraining,  // Its budget blocks a drain.
  kCordoned,  // Its budget would block a drain, but its node is only cordoned.
  kMoving,    // The rebalancer has released it.
  kNone,      // The webhook works, and has seen no attempt to evict it.
};
Role classify(const MoveRules& rules, const DrainSigns& signs, const ReleasedPod& released);

struct ClassifiedPod : ReleasedPod {
  Role role = Role::kNone;

  [[nodiscard]] bool takesTurns() const { return role != Role::kHeld && role != Role::kMoving; }
};

// Extends rebalancing::whyGiveBack() by the end of a drain.
std::optional<GiveBack> whyReleaseEnds(const MoveRules& rules, const ReleasedPod& released);
// Overrides every reason for an undo. The status of a pod on a lost node still says Ready, so the
// ReplicaSet would delete a good surge pod and keep the dead one.
bool mustKeepSurgePod(const MoveRules& rules, const ReleasedPod& released);

// Returns a text to append if a required topology spread counts the pod after its release, or "".
std::string spreadWarningFor(const kubeapi::Pod& pod);
// Creates an entry of Plan::released.
Plan::Released statusOf(const MoveRules& rules, const ReleasedPod& released);

}  // namespace stowage::drains
