// Tests the replay of traces with gangs, which are groups of pods that are placed all or nothing.
#include "replay/gangs.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <numeric>
#include <set>

namespace stowage::replay {
namespace {

// Returns nodes with two GPUs each, and a pod shape that requests one GPU.
Workload clusterForGangs(std::size_t nodes) {
  Workload workload;
  workload.resources = {"cpu", "memory", "gpu"};
  workload.devices = kOpenbGpu;
  workload.nodes.assign(nodes, {{8000, 8000, 2000}, 0});
  workload.shapes.push_back({.amounts = {1000, 1000, 1000}, .kinds = {}});
  return workload;
}

TEST(ReplayOfGangs, AGangThatFitsOnlyPartlyLeavesTheCapacityToTheNextGang) {
  Gangs gangs{clusterForGangs(2), {1, 4, 2, 2}};
  gangs.workload.pods.resize(9);
  for (const PolicyEntry& entry : policies()) {
    const Admission end = admit(gangs, entry, 1);
    EXPECT_EQ(end.allocated, 75) << entry.name;
    EXPECT_EQ(end.admitted, 50) << entry.name;
  }
}

TEST(ReplayOfGangs, GangsOfAllSizesArriveUntilTheyAskForAllGpus) {
  const Gangs gangs = drawGangs({"equal", clusterForGangs(500), {0}}, 1);
  EXPECT_EQ(std::set(gangs.sizes.begin(), gangs.sizes.end()),
            (std::set<std::uint32_t>{1, 2, 4, 8, 16}));
  const std::size_t pods = gangs.workload.pods.size();
  EXPECT_EQ(std::accumulate(gangs.sizes.begin(), gangs.sizes.end(), 0U), pods);
  EXPECT_GE(pods, 1000U);
  EXPECT_LT(pods - gangs.sizes.back(), 1000U);
}

}  // namespace
}  // namespace stowage::replay
