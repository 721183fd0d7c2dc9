// During a drain, Stowage releases (detaches) a pod from its ReplicaSet, which then creates a
// replacement, the surge pod. Every plan must count the two pods as one replica.
#include <gmock/gmock.h>

#include "planning/questions/removal.h"
#include "planning/questions/rescheduling.h"
#include "testing/rebalancing/start_first_fixture.h"

namespace stowage::testing {
namespace {

class PlansInDrains : public StartFirst {
 protected:
  // Releases a pod that fits only on node a and on the nodes that addLargeNode() adds.
  void releaseLargePod(bool over_quota = false) {
    ModelWorkload& web =
        cluster.add(makePod("web").owner("Deployment", "web").cpu("8").edit(), {"a"});
    web.min_available = 1;
    web.over_quota = over_quota;
    cordon();
    runUntilRelease();
    cluster.settle();
  }
  void addLargeNode(const char* name) { cluster.setNode(makeNode(name).cpu("8").memory("32Gi")); }
  rebalancing::Plan planNow() {
    const snapshot::Snapshot snapshot = cluster.objects();
    const rebalancing::History history;
    return rebalancing::makePlan(rebalancing::MoveRules(snapshot, cluster.config, history));
  }
  std::ptrdiff_t nodesForWaitingPods() {
    return std::ranges::count(planNow().kept, "WaitingPod", &rebalancing::Plan::Kept::cause);
  }
};

TEST_F(PlansInDrains, KeepNoCapacityOnceTheSurgePodHasANode) {
  addLargeNode("d");
  releaseLargePod();
  run(kTick);
  ASSERT_EQ(cluster.podsOn("d").size(), 1U);
  EXPECT_THAT(planNow().notes, ::testing::Each(::testing::Not(::testing::HasSubstr("pending"))));
  const snapshot::Snapshot snapshot = cluster.objects();
  EXPECT_EQ(planning::removeNodes(snapshot, {"a"}, nullptr).value().unplaced, 0U);
  EXPECT_EQ(planning::arrivalsOf(planning::SavingScope(snapshot, {})).size(), 4U);
  addLargeNode("e");
  EXPECT_EQ(nodesForWaitingPods(), 0);
}

TEST_F(PlansInDrains, CountAPendingSurgePodOnce) {
  releaseLargePod();
  addLargeNode("d");
  addLargeNode("e");
  EXPECT_EQ(nodesForWaitingPods(), 1);
}

TEST_F(PlansInDrains, KeepCapacityForASurgePodThatDoesNotExistYet) {
  addLargeNode("d");
  releaseLargePod(true);
  EXPECT_EQ(nodesForWaitingPods(), 1);
}

}  // namespace
}  // namespace stowage::testing
