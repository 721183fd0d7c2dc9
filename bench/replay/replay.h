// replay: places the pods of a workload by a policy, on the scheduler's own cluster state. Each pod
// is tried once when it arrives. Pure: the same workload and seed give the same outcome.
#pragma once

#include <cstdint>
#include <functional>

#include "replay/policy.h"
#include "replay/workload.h"

namespace stowage::replay {

// Where a replay stands after an event.
struct Progress {
  Workload::Amounts arrived;    // [resource], asked for by all pods that have arrived
  Workload::Amounts allocated;  // [resource], of the pods that are on nodes
  double cost = 0;              // of the nodes in use
  int nodes = 0;                // with at least one pod
  std::uint32_t placed = 0;     // pods so far
  std::uint32_t failed = 0;     // pods that fitted nowhere
};

// Sees each event after it has happened, and may stop the replay by returning false.
using Observer = std::function<bool(const Workload::Event&, const Progress&, const Cluster&)>;

// `seed` is for policies that draw random numbers.
Progress replay(const Workload& workload, const PolicyEntry& policy, std::uint64_t seed,
                const Observer& observer = {});

}  // namespace stowage::replay
