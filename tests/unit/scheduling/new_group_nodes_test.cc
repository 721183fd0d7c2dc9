// An autoscaler adds one node for each pending member of a sharded StatefulGroup, but the nodes
// become ready one by one. Each member waits once for more nodes, so that the members do not all
// land on the first one.
#include <gmock/gmock.h>

#include "testing/scheduling/scheduler_harness.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;

class NewGroupNodes : public ::testing::Test, protected SchedulerHarness {
 protected:
  void addMembers(int count) {
    for (int shard = 0; shard < count; ++shard) {
      add(makePod("db-" + std::to_string(shard))
              .owner("StatefulGroup", "db")
              .label("stowage.dev/group-uid", "uid-db")
              .spread(1, "kubernetes.io/hostname", "stowage.dev/group-uid=uid-db", false)
              .created(clock.wallNow())
              .build());
    }
    settle();
  }
  void addNode(const char* name, base::Duration age = 0s) {
    auto node = std::make_shared<kubeapi::Node>(*makeNode(name).cpu("4").memory("8Gi").build());
    node->meta.creation_time = clock.wallNow() - age;
    add(kubeapi::NodePtr(node));
    settle();
  }
  void wait(base::Duration time) {
    advance(time);
    settle();
  }
};

TEST_F(NewGroupNodes, MembersDoNotCrowdOntoTheFirstNewNode) {
  addMembers(2);
  addNode("first");
  wait(15s);
  addNode("second");
  wait(5s);
  EXPECT_THAT((std::vector{boundTo("db-0"), boundTo("db-1")}),
              ::testing::UnorderedElementsAre("first", "second"));
}

TEST_F(NewGroupNodes, MembersShareTheNodeIfNoOtherComes) {
  addMembers(2);
  addNode("first");
  wait(20s);
  EXPECT_EQ(boundTo("db-0"), "first");
  EXPECT_EQ(boundTo("db-1"), "first");
}

TEST_F(NewGroupNodes, ASinglePendingMemberDoesNotWait) {
  addMembers(1);
  addNode("first");
  wait(kYieldPeriod);  // On a new node, every bind is delayed for DaemonSet pods.
  EXPECT_EQ(boundTo("db-0"), "first");
}

TEST_F(NewGroupNodes, MembersDoNotWaitWhenAnOlderNodeReturns) {
  addMembers(2);
  addNode("old", 1h);
  EXPECT_EQ(boundTo("db-0"), "old");
}

}  // namespace
}  // namespace stowage::testing
