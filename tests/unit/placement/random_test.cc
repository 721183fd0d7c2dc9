// Tests that selectRandom draws nodes uniformly, and that picking the better of two random nodes
// balances the load.
#include "placement/random/random.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>
#include <vector>

namespace stowage::placement {
namespace {

using ::testing::ElementsAre;

std::vector<NodeIndex> nodesUpTo(std::size_t count) {
  std::vector<NodeIndex> nodes(count);
  std::iota(nodes.begin(), nodes.end(), NodeIndex{0});
  return nodes;
}

TEST(DrawPositions, DrawsEachPositionAsOftenAsTheOthers) {
  constexpr std::size_t kSize = 10;
  constexpr std::size_t kDraws = 100'000;
  base::Rng rng(1);
  std::vector<std::size_t> times(kSize);
  for (std::size_t i = 0; i < kDraws; ++i) {
    const std::vector<std::size_t> drawn = drawPositions(kSize, 3, rng);
    ASSERT_EQ(drawn.size(), 3U);
    ASSERT_LT(drawn[0], drawn[1]);
    ASSERT_LT(drawn[1], drawn[2]);
    for (const std::size_t position : drawn) ++times.at(position);
  }
  for (const std::size_t count : times) {
    EXPECT_NEAR(static_cast<double>(count), 0.3 * kDraws, 1000);
  }
}

TEST(DrawPositions, DrawsAllPositionsIfThereAreTooFew) {
  base::Rng rng(1);
  EXPECT_THAT(drawPositions(3, 3, rng), ElementsAre(0, 1, 2));
  EXPECT_THAT(drawPositions(2, 1000, rng), ElementsAre(0, 1));
  EXPECT_TRUE(drawPositions(0, 2, rng).empty());
}

TEST(SelectRandom, SelectsTheBestNodeAndTheFirstAmongEquals) {
  const std::vector<NodeIndex> nodes = {3, 5, 8};
  base::Rng rng(1);
  const auto select = [&](const auto& worth) {
    return selectRandom(Candidates(nodes), 3, rng, worth);
  };
  EXPECT_EQ(select([](NodeIndex node) { return node == 5 ? -1 : -2; }), 5U);
  EXPECT_EQ(select([](NodeIndex) { return 7; }), 3U);
  EXPECT_EQ(selectRandom(Candidates({}), 2, rng, [](NodeIndex) { return 0; }), kNoNode);
}

// Places 100 pods per node, and returns by how many pods the fullest node exceeds that mean.
std::int64_t gap(std::size_t nodes, std::size_t d, std::uint64_t seed) {
  constexpr std::int64_t kPodsPerNode = 100;
  const std::vector<NodeIndex> all = nodesUpTo(nodes);
  std::vector<std::int64_t> pods(nodes);
  base::Rng rng(seed);
  for (std::size_t i = 0; i < nodes * kPodsPerNode; ++i) {
    ++pods[selectRandom(Candidates(all), d, rng, [&](NodeIndex node) { return -pods[node]; })];
  }
  return *std::max_element(pods.begin(), pods.end()) - kPodsPerNode;
}

TEST(SelectRandom, TwoChoicesKeepTheLoadBalanced) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    EXPECT_LE(gap(1000, 2, seed), 3) << seed;
    EXPECT_LE(gap(1000, 4, seed), 2) << seed;
  }
  EXPECT_LE(gap(5000, 2, 1), 3);
  EXPECT_GE(gap(1000, 1, 1), 20);  // a single choice is far less balanced
}

}  // namespace
}  // namespace stowage::placement
