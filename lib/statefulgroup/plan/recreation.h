// Whether a member could be recreated with its data if its pod were deleted now, as far as its
// claims show. Pure.
#pragma once

#include <string>

#include "statefulgroup/plan/shard_view.h"

namespace stowage::statefulgroup {

struct PlanDraft;

bool isLost(const ObservedClaim& claim);
// The claim is being deleted, and only the pod keeps its volume. Kubernetes does not wait for pods
// without a node. Source: pkg/controller/volume/pvcprotection, v1.36.3.
bool isDeletedWithPod(const Member& member, const ObservedClaim& claim);
// Returns whether deleting the pod would delete a volume that no user has given up. The volume may
// be the last copy of the member's data, so the pod is kept in any phase until a user decides.
bool holdsDeletedVolume(const Member& member);
// Like holdsDeletedVolume(), and also records the reason with PlanDraft::waitFor().
bool keepsDeletedVolume(PlanDraft& draft, const Member& member);

// Returns why the member's next pod could not use this claim, or an empty string.
std::string volumeObstacle(const ObservedClaim& claim);

// Returns why the pod must not be recreated and what the user can do, or an empty string. If the
// claim is being deleted, `kubectl stowage replace` is the user's consent to an empty volume.
std::string recreationObstacle(const Member& member, const std::string& pod,
                               const kubeapi::StatefulGroup& group);

}  // namespace stowage::statefulgroup
