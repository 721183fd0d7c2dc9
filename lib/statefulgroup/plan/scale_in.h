// How long members take to leave the consensus of their shard. Private to lib/statefulgroup/plan.
// Pure.
#pragma once

#include <optional>

#include "statefulgroup/plan/plan_draft.h"

namespace stowage::statefulgroup {

// membership.timeoutSeconds: other work goes on after it.
base::Duration membershipTimeoutOf(const kubeapi::group::Spec& spec);

// Since when agents have been asked to remove the member; nullopt: they have not.
std::optional<WallTime> leavesSince(const Member& member, const kubeapi::group::Spec& spec);

}  // namespace stowage::statefulgroup
