// What a call tells an agent about the shard of the member that it concerns. Pure.
#pragma once

#include "kubeapi/stowage/hooks.h"
#include "statefulgroup/plan/shard_view.h"

namespace stowage::statefulgroup {

// A request with the peers and the leader and, depending on the verb, `candidate` or `bootstrap`.
kubeapi::hooks::Request shardFacts(const kubeapi::StatefulGroup& group, const ShardView& shard,
                                   Replica subject, HookVerb verb);

// Adds what the members of shard `index` need to know about the rest of the group.
void addGroupFacts(const Observed& observed, const std::vector<ShardView>& shards, int index,
                   kubeapi::hooks::Request& facts);

}  // namespace stowage::statefulgroup
