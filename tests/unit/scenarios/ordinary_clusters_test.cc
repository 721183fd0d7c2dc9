// This is a short version of the benchmark that compares scheduling policies on generated clusters.
// Its seeds were not used to tune the weights of the Packing plugin. A pod is "pinned" if it may
// not be evicted, and so prevents the removal of its node.
#include <gtest/gtest.h>

#include <cstdint>
#include <vector>

#include "scenarios/pinned_pods.h"
#include "scenarios/play.h"
#include "simulation/policies.h"

namespace stowage::scenarios {
namespace {

Outcome meanOf(const Family& family, const char* policy, std::uint64_t seeds = 3) {
  constexpr std::uint64_t kFirstSeed = 201;
  const scheduling::Profile profile = simulation::profileOf(*simulation::findPolicy(policy), "");
  Outcome mean;
  for (std::uint64_t seed = kFirstSeed; seed < kFirstSeed + seeds; ++seed)
    mean.add(play(generate(family, seed), profile), 1 / static_cast<double>(seeds));
  return mean;
}

TEST(OrdinaryClusters, TheDefaultProfileCostsLessThanMostAllocatedAndStrandsNoPods) {
  double ratios = 0;
  for (const Family& family : families()) {
    SCOPED_TRACE(family.name);
    const Outcome ours = meanOf(family, "consolidate");
    const Outcome theirs = meanOf(family, "most-allocated");
    EXPECT_EQ(ours.waiting, 0);
    EXPECT_GE(ours.cost, ours.least_cost);
    // A policy that leaves pods pending would look cheaper, so each cost is divided by the lower
    // bound for its own run.
    const double ratio = (ours.cost / ours.least_cost) / (theirs.cost / theirs.least_cost);
    EXPECT_LE(ratio, 1.03);
    ratios += ratio;
    EXPECT_GT(theirs.on_one_node, 0);
    // A scale-down can leave all replicas on one node, so only static clusters are checked.
    if (family.course == Course::kNothing) {
      EXPECT_EQ(ours.on_one_node, 0);
    }
  }
  EXPECT_LE(ratios / static_cast<double>(families().size()), 0.98);
}

TEST(OrdinaryClusters, PodsThatCanRunAnywhereDoNotMakeAnExpensivePoolGrow) {
  const Family& family = *findFamily("expensive-pool");
  EXPECT_LE(meanOf(family, "consolidate", 10).cost, meanOf(family, "most-allocated", 10).cost);
}

TEST(OrdinaryClusters, PinnedPodsAreConcentratedOnFewNodes) {
  const Halving together = fillAndHalve({.pinned = 0.11, .seed = 201});
  const Halving mixed = fillAndHalve({.pinned = 0.11, .seed = 201, .marked_late = true});
  EXPECT_LE(together.nodes_left, 110);
  EXPECT_GE(mixed.nodes_left, 140);
  EXPECT_LE(together.full.nodes, mixed.full.nodes + 2);
  EXPECT_EQ(together.full.waiting, 0);
  EXPECT_EQ(together.full.on_one_node, 0);
}

TEST(OrdinaryClusters, PinningAllPodsChangesNoDecision) {
  Scenario scenario = generate(*findFamily("everything"), 201, 0.2);
  for (Scenario::Workload& workload : scenario.workloads)
    workload.kind = Scenario::Workload::Kind::kDeployment;  // Jobs would never be pinned.
  const auto nodes = [&](double share) {
    snapshot::ClusterObjects last;
    play(withPinnedPods(scenario, share, 1), scheduling::defaultProfile(kOurScheduler), &last);
    std::vector<base::Symbol> names;
    for (const auto& pod : last.all<kubeapi::Pod>()) names.push_back(pod->spec.node_name);
    return names;
  };
  EXPECT_EQ(nodes(1), nodes(0));
}

TEST(OrdinaryClusters, TheOutcomeDependsOnlyOnTheSeed) {
  const Family& family = *findFamily("everything");
  const scheduling::Profile profile = scheduling::defaultProfile(kOurScheduler);
  const auto cost = [&](std::uint64_t seed) {
    return play(generate(family, seed, 0.2), profile).cost;
  };
  EXPECT_EQ(cost(9), cost(9));
  EXPECT_NE(cost(9), cost(10));
}

}  // namespace
}  // namespace stowage::scenarios
