// Plans the shutdown of a shard when its group is hibernated or deleted. Learners stop first, and
// the leader last. In a hibernated group, a pod is kept if deleting it would also delete its
// volume. This is a pure function.
#pragma once

#include "statefulgroup/plan/shard_plan.h"

namespace stowage::statefulgroup {

ShardPlan planStop(const ShardView& shard, const kubeapi::StatefulGroup& group);

}  // namespace stowage::statefulgroup
