// Tells whether a `leave` may still be handing a member's data over. Restarting the member or its
// peers would make it fail. The operator cannot always ask, so each answer holds for a limited
// time. Pure functions.
#pragma once

#include <vector>

#include "statefulgroup/plan/shard_view.h"

namespace stowage::statefulgroup {

// Returns how long a `join` or `leave` that is running in the pod may take.
base::Duration membershipHookLimit(const kubeapi::MemberPod& pod, HookVerb verb,
                                   const kubeapi::group::Spec& spec);

// Sets HookCall::runs_until after `agent` has answered a `join` or `leave`.
void timeRun(HookCall& call, const HookAnswer& answer, const Member& agent,
             const kubeapi::group::Spec& spec, WallTime now);

// Sets MemberAgent::leave_runs_until in all members.
void findRunningLeaves(std::vector<ShardView>& shards, const Observed& observed,
                       const GroupCalls& calls, WallTime now);

}  // namespace stowage::statefulgroup
