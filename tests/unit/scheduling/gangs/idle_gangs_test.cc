// A gang that runs fewer pods than its minimum is reported. It is also evicted if the option
// evictBelowMinimumAfter is set.
#include "unit/scheduling/gangs/gang_fixture.h"

namespace stowage::testing::gangs {
namespace {

using ::testing::Contains;

// Two gangs with a minimum of four have each lost a node, and the replacement pods are pending.
class IdleGangsTest : public Gangs {
 protected:
  void start(const Edit& edit = {}) {
    addRack("a", 3);
    addRack("b", 3);
    addRunning("g", "a", 3, 4, edit);
    addRunning("k", "b", 3, 4, edit);
    h.add(member("g", 3, 4));
    h.add(member("k", 3, 4));
  }
};

TEST_F(IdleGangsTest, ByDefaultTheyAreReportedWithTheirRequestsButNotEvicted) {
  start();
  pass(20min);
  EXPECT_THAT(victims(), IsEmpty());
  EXPECT_THAT(h.notes("PodGroupBelowMinimum"),
              Contains(HasSubstr("group g needs have a node; the others go first in the queue. "
                                 "Those with a node request 12 cpu")));
  h.scheduler->reportPacking(true);
  ASSERT_EQ(h.gang_gauges.shown.size(), 2U);
  EXPECT_EQ(h.gang_gauges.shown[0].name.view(), "g");
  EXPECT_EQ(h.gang_gauges.shown[0].requests,
            (kubeapi::ResourceAmounts{{"cpu", 12000}, {"pods", 3}}));
  h.scheduler->reportPacking(false);
  EXPECT_TRUE(h.gang_gauges.shown.empty());
}

TEST_F(IdleGangsTest, EvictingOneGangFreesCapacityThatCompletesTheOther) {
  configure({.evict_below_minimum_after = 2min});
  start();
  pass(110s);
  EXPECT_THAT(victims(), IsEmpty());
  pass(20s);
  EXPECT_THAT(victims(), ElementsAre("g-0", "g-1", "g-2"));
  end("g-0");
  pass(15s);
  EXPECT_EQ(sent(), "k-3");
  end("g-1");
  pass(15s);
  end("g-2");
  pass(5min);
  EXPECT_EQ(sent(), "k-3");
  EXPECT_EQ(victims().size(), 3U);
  EXPECT_EQ(metric("stowage_scheduler_pod_group_evictions_total"), 1);
}

TEST_F(IdleGangsTest, AGangWhoseSucceededPodIsDeletedIsNotEvicted) {
  configure({.evict_below_minimum_after = 1min});
  addRack("a", 2);
  addRunning("g", "a", 2, 3);
  h.add(member("g", 2, 3).node("a0").phase("Succeeded"));
  run();
  end("g-2");
  h.add(member("g", 3, 3));
  pass(10min);
  EXPECT_THAT(victims(), IsEmpty());
}

TEST_F(IdleGangsTest, OneDoNotDisruptAnnotationProtectsTheWholeGang) {
  configure({.evict_below_minimum_after = 1min});
  start([](PodBuilder& pod) {
    if (pod.edit().meta.name.view().ends_with('2'))
      pod.annotation("karpenter.sh/do-not-disrupt", "true");
  });
  pass(5min);
  EXPECT_THAT(victims(), IsEmpty());
  EXPECT_THAT(h.notes("PodGroupBelowMinimum"),
              Contains(HasSubstr("It is not evicted: pod g-2 is protected by")));
}

TEST_F(IdleGangsTest, APodDisruptionBudgetProtectsTheWholeGang) {
  configure({.evict_below_minimum_after = 1min});
  auto budget = std::make_shared<kubeapi::PodDisruptionBudget>();
  budget->meta = makePod("budget").build()->meta;
  budget->selector.emplace();
  budget->disruptions_allowed = 2;
  h.scheduler->handle(kubeapi::ObjectChange<kubeapi::PodDisruptionBudget>{nullptr, budget});
  start();
  pass(5min);
  EXPECT_THAT(victims(), IsEmpty());
}

TEST_F(IdleGangsTest, AGangWhoseMembersHaveCompletedIsNotBelowItsMinimum) {
  configure({.evict_below_minimum_after = 1min});
  h.add(member("g", 9, 4).node("a0").phase("Succeeded"));
  h.add(member("k", 9, 4).node("b0").phase("Succeeded"));
  start();
  pass(5min);
  EXPECT_THAT(victims(), IsEmpty());
  EXPECT_THAT(h.notes("PodGroupBelowMinimum"), IsEmpty());
}

TEST_F(IdleGangsTest, AGangWithoutAPendingMemberIsReportedButNotEvicted) {
  configure({.evict_below_minimum_after = 1min});
  addRack("a", 3);
  addRunning("g", "a", 3, 4);
  pass(5min);
  EXPECT_THAT(victims(), IsEmpty());
  EXPECT_EQ(h.notes("PodGroupBelowMinimum").size(), 1U);
}

}  // namespace
}  // namespace stowage::testing::gangs
