// Tests the conditions of a running group while a newly added shard starts.
#include <gmock/gmock.h>

#include <chrono>

#include "testing/statefulgroup/group_harness.h"

namespace stowage::testing {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::Not;

class AddedShard : public GroupTest {};

TEST_F(AddedShard, ReportsQuorumLostOnlyAfterItHasHadAQuorum) {
  put(2, 3);
  unready = {"db-2-0", "db-2-1", "db-2-2"};
  put(3, 3);
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
  EXPECT_EQ(condition("Ready"), "False/Progressing");
  for (const char* pod : {"db-2-0", "db-2-1"}) {
    unready.erase(pod);
    settle();
  }
  EXPECT_THAT(events.lines, Not(Contains(HasSubstr("QuorumLost"))));
  unready.insert("db-2-1");
  settle();
  EXPECT_EQ(condition("Available"), "False/QuorumLost");
}

TEST_F(AddedShard, DegradesTheGroupIfItNeverStarts) {
  put(2, 3);
  unready = {"db-2-0", "db-2-1", "db-2-2"};
  put(3, 3);
  clock.advance(std::chrono::hours(1));
  settle();
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
  EXPECT_EQ(condition("Degraded"), "True/MemberUnready");
}

TEST_F(AddedShard, ReportsNoLeaderOnlyAfterItHasHadALeader) {
  put(2, 3);
  unready = {"db-2-2"};
  put(3, 3);
  const auto report = [&](const char* role) {
    cluster.setRole("db-2-0", role);
    settle();
    return condition("Available");
  };
  EXPECT_EQ(report("follower"), "True/QuorumHeld");
  EXPECT_EQ(report("leader"), "True/QuorumHeld");
  EXPECT_EQ(report("follower"), "False/NoLeader");
}

}  // namespace
}  // namespace stowage::testing
