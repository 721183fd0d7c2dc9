// Searches for the cheapest type and count that pass the trial of a pool. It assumes that more
// nodes of a type never hurt, so it can bisect the count.
#pragma once

#include <cstddef>
#include <string>

#include "planning/sizing/pool_trial.h"

namespace stowage::planning {

struct SizeLimits {
  bool keeps_memory = false;  // neither a node nor the pool may get less memory
  // In units of SizingCluster::effort(). The search may take twice as much to find its first
  // result.
  std::size_t max_effort = 0;
};

struct SizeChoice {
  const NodeType* type = nullptr;  // one of the candidates; null if none saves enough
  std::size_t count = 0;
  PoolTrial::Method method = PoolTrial::Method::kReplace;
  std::string reason;  // why there is no type
  bool is_well_sized = false;
};

SizeChoice searchSize(PoolTrial& trial, const SizingCluster& cluster, const SpareCapacity& spare,
                      const NodePool& pool, const NodeTypes& types, const SizeLimits& limits);

}  // namespace stowage::planning
