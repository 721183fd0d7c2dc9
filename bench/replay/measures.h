// What a replay of a workload says about a policy. Pure; `seed` is for policies that draw random
// numbers.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "replay/openb.h"
#include "replay/policy.h"
#include "replay/workload.h"

namespace stowage::replay {

inline constexpr std::array<int, 5> kArrivedPercents = {90, 95, 100, 110, 130};
inline constexpr std::array<int, 3> kLoadPercents = {25, 50, 75};

// While one resource fills up and nothing leaves.
struct Filling {
  // Allocated, as per cent of the cluster, when so much demand has arrived (kArrivedPercents): the
  // mean while the demand rounds to this per cent.
  std::array<double, kArrivedPercents.size()> allocated{};
  // Nodes with a pod, when so much demand has arrived (kLoadPercents).
  std::array<double, kLoadPercents.size()> nodes{};
  // Their price, as per cent of that of all nodes.
  std::array<double, kLoadPercents.size()> cost{};
  std::uint32_t decisions = 0;
};
Filling fill(const Workload& workload, std::size_t resource, const PolicyEntry& policy,
             std::uint64_t seed);

// Nodes in use over the time of a workload.
struct NodeUse {
  double mean_nodes = 0;   // over the events
  double bound_ratio = 0;  // node-time, as a multiple of the least that the demand needs
  std::uint32_t placed = 0;
  std::uint32_t failed = 0;  // pods that fitted nowhere
};
// Counts from the moment that the given share of the events has passed.
NodeUse useNodes(const Workload& workload, const PolicyEntry& policy, std::uint64_t seed,
                 double count_from = 0);

// A part of a trace, in shares of its duration.
struct TimeRange {
  double from = 0;
  double to = 1;
};
struct Bill {
  double cost = 0;           // the mean price of the nodes in use
  double requested = 0;      // the mean price of what the pods request
  std::uint32_t failed = 0;  // pods that fitted nowhere
};
// Replays the workload from its start, and counts the cost within the range.
Bill billOf(const Workload& workload, const PolicyEntry& policy, std::uint64_t seed,
            TimeRange range = {});

// How small the cluster could be (Verma et al., EuroSys'15): nodes leave in random order while at
// most 0.2 % of the pods, which ask for 60 % of the GPUs, find no place. Returns the nodes that are
// needed, as a multiple of a lower bound by devices, cpu and memory; nothing if more pods
// find no place even on all nodes.
std::optional<double> compaction(const OpenbTrace& trace, const PolicyEntry& policy,
                                 std::uint64_t seed);

}  // namespace stowage::replay
