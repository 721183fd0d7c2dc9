// Why the roles of a shard are not known: agents that fail, or name roles that the spec lacks.
// Pure.
#pragma once

#include <string>

#include "statefulgroup/plan/shard_view.h"

namespace stowage::statefulgroup {

// Of the first available member that has such a problem, while no member leads; else empty.
std::string roleProblemOf(const ShardView& shard, const kubeapi::group::Spec& spec);

}  // namespace stowage::statefulgroup
