// How many voters a shard needs today, for its status. Unlike the minimum for disruptions, this
// leaves out members that a scale-out has yet to bring up: a growing shard has lost nothing. Pure.
#pragma once

#include "statefulgroup/plan/shard_view.h"

namespace stowage::statefulgroup {

struct NeededVoters {
  int healthy = 0;  // with fewer available, the quorum counts as lost
  int serving = 0;  // with fewer available, the shard does not serve at all
};

NeededVoters neededVoters(const ShardView& shard, const kubeapi::StatefulGroup& group);

// Returns whether the shard was added to a running group, and is still waiting for its first
// quorum. That is no outage, unless a member fails that has already served.
bool isFormingShard(const ShardView& shard, const Observed& observed);

}  // namespace stowage::statefulgroup
