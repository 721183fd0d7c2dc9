// Tests how a node is selected from a list of scored nodes.
#include <gtest/gtest.h>

#include <vector>

#include "placement/selection/first.h"

namespace stowage::placement {
namespace {

TEST(SelectFirst, TakesTheHighestScore) {
  EXPECT_EQ(selectFirst(std::vector<ScoredNode>{{1, 10, 9}, {4, 30, 0}, {7, 20, 9}}).node, 4U);
}

TEST(SelectFirst, BreaksTiesByTheTieValueThenByTheLowestSlot) {
  EXPECT_EQ(selectFirst(std::vector<ScoredNode>{{1, 5, -2}, {4, 5, -1}, {7, 5, -1}}).node, 4U);
}

TEST(SelectFirst, TakesANodeWhoseScoresAreAllNegative) {
  EXPECT_EQ(selectFirst(std::vector<ScoredNode>{{3, -7, -7}}).node, 3U);
}

TEST(SelectFirst, SelectsNoNodeFromAnEmptyList) { EXPECT_EQ(selectFirst({}).node, kNoNode); }

}  // namespace
}  // namespace stowage::placement
