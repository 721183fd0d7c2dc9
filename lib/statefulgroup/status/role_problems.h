// What is wrong with the roles of a shard: agents that fail, name roles that the spec lacks, or
// claim the leader's role together. Pure.
#pragma once

#include <string>

#include "statefulgroup/plan/shard_view.h"

namespace stowage::statefulgroup {

// Of the first running member that has such a problem, while no member leads; else empty. An
// agent's own words come before the errors of those that cannot be reached.
std::string roleProblemOf(const ShardView& shard, const kubeapi::group::Spec& spec);

// Names an available member that still claims a role that another one has won; else empty.
std::string roleConflictOf(const ShardView& shard, const kubeapi::group::Spec& spec);

}  // namespace stowage::statefulgroup
