#include "replay/node_mix.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>

#include "replay/measures.h"

namespace stowage::replay {
namespace {

// Returns a trace in which pod i runs from second i to second i + 100.
Workload steadyTrace(std::uint32_t pods, const Workload::Amounts& amounts) {
  Workload trace;
  trace.resources = {"cpu", "memory"};
  trace.weights = {1, 0};
  trace.shapes.push_back({.amounts = amounts, .kinds = {}});
  trace.pods.resize(pods);
  for (std::uint32_t second = 0; second < pods + 100; ++second) {
    const auto time = static_cast<double>(second);
    if (second >= 100) trace.events.push_back({time, true, second - 100});
    if (second < pods) trace.events.push_back({time, false, second});
  }
  return trace;
}

TEST(NodeMix, EachTypeGetsEquallyManyNodesForThePeak) {
  Workload trace = steadyTrace(300, {1, 4});
  addNodes(trace, {{10, 20}, {10, 80}}, 2);
  // The peak of 100 cores needs five nodes of each type.
  EXPECT_EQ(std::ranges::count(trace.nodes, Workload::Amounts{10, 80}, &Workload::Node::amounts),
            11);
  EXPECT_EQ(trace.nodes.size(), 22U);
}

TEST(NodeMix, RunsDifferBySeedAndLeaveOutPodsThatFitNoType) {
  const Workload trace = steadyTrace(1000, {1, 4});
  const auto cost = [&](std::uint64_t seed) {
    return billOf(drawRun(trace, {{10, 40}}, 1.5, seed), *findPolicy("FirstFit"), seed).cost;
  };
  EXPECT_EQ(cost(1), cost(1));
  EXPECT_NE(cost(1), cost(2));
  EXPECT_TRUE(drawRun(trace, {{10, 3}}, 1.5, 1).events.empty());
}

TEST(NodeMix, TheCostCoversOnlyTheGivenTimeRange) {
  Workload trace = steadyTrace(1, {1, 4});
  trace.pods.emplace_back();
  trace.events.push_back({.time = 200, .pod = 1});
  addNodes(trace, {{10, 40}});
  const PolicyEntry& policy = *findPolicy("MostAllocated");
  EXPECT_DOUBLE_EQ(billOf(trace, policy, 1).cost, 5);
  EXPECT_DOUBLE_EQ(billOf(trace, policy, 1, {.from = 0, .to = 0.25}).cost, 10);
  EXPECT_DOUBLE_EQ(billOf(trace, policy, 1, {.from = 0.25, .to = 0.75}).requested, 0.5);
  EXPECT_DOUBLE_EQ(billOf(trace, policy, 1, {.from = 0.5, .to = 1}).cost, 0);
}

}  // namespace
}  // namespace stowage::replay
