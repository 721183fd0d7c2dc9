// How much of each node pool is requested and used, and what keeps the pool from shrinking. Plain
// values and a pure function.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "planning/cost/amount.h"
#include "planning/cost/saving.h"

namespace stowage::planning {

// Fractions of what is allocatable.
struct ResourceShares {
  double cpu = 0;
  double memory = 0;
};

struct PoolUtilization {
  Pool pool;
  ResourceShares requested = {};
  std::optional<ResourceShares> used = {};  // absent if most pods of the pool were not measured
  double pods = 0;                          // the fraction of the pod limit
  // What limits the pool: a resource such as "memory" or "pods", or else the most frequent reason
  // for which its nodes stay. Both are empty if the plan removes the whole pool.
  std::string limiting_resource = {};
  std::optional<Cause> limiting_cause = {};
};

// The sums over the measured pods of a workload.
struct WorkloadUsage {
  std::string workload;
  snapshot::PodUsage requested;
  snapshot::PodUsage used;
};

struct Utilization {
  std::vector<PoolUtilization> pools;  // in the order of poolsOf()
  // The few workloads whose unused requests cost most.
  std::vector<WorkloadUsage> over_requested;
  // The price of the capacity that is requested but unused. One sample misses the peaks, so this
  // is an upper bound.
  Amount unused_requests;
  std::size_t pods = 0;  // on the workers
  std::size_t measured_pods = 0;
};

// `saving` and `kept` are those of a plan for the scope.
Utilization utilizationOf(const SavingScope& scope, const Saving& saving,
                          std::span<const Blocker> kept);

}  // namespace stowage::planning
