// The scheduler's request to move a member to another node (kMoveRequestedCondition). The operator
// only reads the condition. Pure functions.
#pragma once

#include <optional>

#include "statefulgroup/plan/member.h"

namespace stowage::statefulgroup {

// When the scheduler asked; nullopt: it has not, or has withdrawn the request.
std::optional<WallTime> moveRequestedAt(const kubeapi::MemberPod& pod);

// For how much longer the operator may evict the member's pod to move it; nullopt: it may not.
std::optional<base::Duration> timeLeftToMove(const Member& member, WallTime now);

}  // namespace stowage::statefulgroup
