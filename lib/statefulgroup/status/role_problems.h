// What is wrong with the roles of a shard: agents that fail, name roles that the spec lacks, or
// claim the leader's role together. Pure.
#pragma once

#include <string>

#include "statefulgroup/plan/shard_view.h"

namespace stowage::statefulgroup {

// If the shard has no leader, returns the role problem of the first running member that has one. An
// agent's own message takes precedence over connection errors.
std::string roleProblemOf(const ShardView& shard, const kubeapi::group::Spec& spec);

// Names an available member that still claims a role that another one has won; else empty.
std::string roleConflictOf(const ShardView& shard, const kubeapi::group::Spec& spec);

}  // namespace stowage::statefulgroup
