// How long members take to leave the consensus of their shard. Private to lib/statefulgroup/plan.
// Pure.
#pragma once

#include <optional>

#include "statefulgroup/plan/plan_draft.h"

namespace stowage::statefulgroup {

// Returns membership.timeoutSeconds, after which a removal no longer blocks other work.
base::Duration membershipTimeoutOf(const kubeapi::group::Spec& spec);

// Returns when agents were first asked to remove the member, or nullopt if they were not.
std::optional<WallTime> leavesSince(const Member& member, const kubeapi::group::Spec& spec);

// Returns whether the member's agent may be running a `leave`, and asks for a reconcile at its end.
bool awaitsLeave(PlanDraft& draft, const Member& member);

}  // namespace stowage::statefulgroup
