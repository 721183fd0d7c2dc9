// Puts a trace that has no nodes of its own onto one or more types of nodes. Pure functions.
#pragma once

#include <cstdint>
#include <vector>

#include "replay/workload.h"

namespace stowage::replay {

// Adds equally many nodes of each type, in turns. Together they have `supply` times as much of each
// resource as the pods request at their peak.
void addNodes(Workload& workload, const std::vector<Workload::Amounts>& types, double supply = 1.5);

// Keeps only the requests for cpu and memory, divided by `divisor`, and no limit for each node.
Workload withCpuAndMemoryOnly(const Workload& workload, std::int64_t divisor);

// One run of a trace on these types of nodes. Pods that fit no type are left out. So that runs
// differ, the seed leaves out a twentieth of the others, and shuffles the nodes and the start.
Workload drawRun(Workload workload, const std::vector<Workload::Amounts>& types, double supply,
                 std::uint64_t seed);

}  // namespace stowage::replay
