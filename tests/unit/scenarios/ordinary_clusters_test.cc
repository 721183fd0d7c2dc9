// A small form of the benchmark of ordinary clusters, on seeds that took no part in choosing
// Packing's weights.
#include <gtest/gtest.h>

#include <cstdint>

#include "scenarios/play.h"
#include "simulation/policies.h"

namespace stowage::scenarios {
namespace {

Outcome meanOf(const Family& family, const char* policy) {
  constexpr std::uint64_t kFirstSeed = 201;
  constexpr std::uint64_t kSeeds = 3;
  const scheduling::Profile profile = simulation::profileOf(*simulation::findPolicy(policy), "");
  Outcome mean;
  for (std::uint64_t seed = kFirstSeed; seed < kFirstSeed + kSeeds; ++seed)
    mean.add(play(generate(family, seed), profile), 1.0 / kSeeds);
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
    // Pods that wait cost nothing.
    const double ratio = (ours.cost / ours.least_cost) / (theirs.cost / theirs.least_cost);
    EXPECT_LE(ratio, 1.03);
    ratios += ratio;
    EXPECT_GT(theirs.on_one_node, 0);
    // A workload that scales in may be left on one node.
    if (family.course == Course::kNothing) {
      EXPECT_EQ(ours.on_one_node, 0);
    }
  }
  EXPECT_LE(ratios / static_cast<double>(families().size()), 0.98);
}

TEST(OrdinaryClusters, TheSeedDecidesTheOutcome) {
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
