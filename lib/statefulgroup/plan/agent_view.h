// Fills in Member::agent from the role probes and from the answers that are recorded on the pods.
// These are pure functions, private to lib/statefulgroup/plan.
#pragma once

#include "statefulgroup/plan/shard_view.h"

namespace stowage::statefulgroup {

// The member's pod, phase and revisions must be set. A learner also loses Member::voter here.
void observeAgent(Member& member, const Observed& observed);
// Decides which members are deposed or behind, which depends on the whole shard.
void judgeAgents(ShardView& shard, const kubeapi::group::Spec& spec, WallTime now);

}  // namespace stowage::statefulgroup
