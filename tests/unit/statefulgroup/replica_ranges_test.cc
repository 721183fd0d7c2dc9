#include "statefulgroup/replica_ranges.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

namespace stowage::statefulgroup {
namespace {

TEST(ReplicaRanges, AreShortForLargeGroups) {
  std::vector<Replica> replicas;
  EXPECT_EQ(replicaRanges(replicas), "");
  for (int shard = 0; shard < 256; ++shard) {
    for (int ordinal = 0; ordinal < 99; ++ordinal) replicas.push_back({shard, ordinal});
  }
  EXPECT_EQ(replicaRanges(replicas), "0-255/0-98");
}

TEST(ReplicaRanges, ContainExactlyTheEncodedReplicas) {
  const std::vector<Replica> replicas = {{0, 0}, {0, 1}, {0, 3}, {1, 0}, {1, 1},
                                         {1, 3}, {2, 7}, {4, 7}, {4, 9}, {4, 10}};
  const std::string text = replicaRanges(replicas);
  EXPECT_EQ(text, "0-1/0-1,3 2/7 4/7,9-10");
  const ReplicaRanges read(text);
  for (int shard = 0; shard < 6; ++shard) {
    for (int ordinal = 0; ordinal < 12; ++ordinal) {
      const Replica one{shard, ordinal};
      const bool there = std::find(replicas.begin(), replicas.end(), one) != replicas.end();
      EXPECT_EQ(read.contains(one), there) << shard << "/" << ordinal;
    }
  }
}

// The text comes from the status, where users with write access can put any value.
TEST(ReplicaRanges, IgnoreMalformedParts) {
  for (const char* text : {"", " ", "/", "0", "0/", "-/-", "x/0", "0/x", "1,2/0", "0-x/0", "9-0/0"})
    EXPECT_FALSE(ReplicaRanges(text).contains({0, 0})) << text;
  EXPECT_TRUE(ReplicaRanges("x/y 0/0").contains({0, 0}));
}

}  // namespace
}  // namespace stowage::statefulgroup
