// Decides whether a switchover that a user asks for can begin. The plugin checks this before it
// writes the request, and the operator again when it acts on it. Pure functions.
#pragma once

#include <string>
#include <string_view>

#include "statefulgroup/plan/shard_view.h"

namespace stowage::statefulgroup {

// Returns the member with the pod `successor`, or the best candidate if that is empty. Returns
// nullptr if it is not a voter that is in sync.
const Member* requestedCandidate(const ShardView& shard, const Member& leader,
                                 std::string_view successor);

// Returns why the leader cannot hand over to that candidate now, or an empty string if it can.
std::string switchoverObstacle(const ShardView& shard, const Member& leader,
                               std::string_view successor, const kubeapi::group::Spec& spec);

}  // namespace stowage::statefulgroup
