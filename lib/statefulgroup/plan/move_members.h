// The scheduler's request to move a member to another node (kMoveRequestedCondition). The operator
// only reads the condition. Pure functions.
#pragma once

#include <optional>

#include "statefulgroup/plan/member.h"

namespace stowage::statefulgroup {

// Returns when the scheduler requested the move, or nullopt if there is no active request.
std::optional<WallTime> moveRequestedAt(const kubeapi::MemberPod& pod);

// Returns how much longer the operator may evict the pod for a move, or nullopt if it may not.
std::optional<base::Duration> timeLeftToMove(const Member& member, WallTime now);

}  // namespace stowage::statefulgroup
