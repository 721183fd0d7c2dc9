// Tests how preemption selects victims among the members of gangs.
#include "unit/scheduling/gangs/gang_fixture.h"

namespace stowage::testing::gangs {
namespace {

class GangVictimsTest : public Gangs {
 protected:
  static Edit startedAt(int second) {
    return [=](PodBuilder& pod) { pod.started(base::WallTime(std::chrono::seconds(second))); };
  }
  void answerNominations() {
    for (const auto& patch : std::exchange(h.evictor.nominations, {}))
      h.scheduler->handle(scheduling::NominationAnswer{patch.pod, WriteOutcome::kDone, ""});
  }
  void preemptWith(int pods) {
    addGang("urgent", pods, pods, [](PodBuilder& pod) { pod.priority(1000); });
    answerNominations();
  }
};

TEST_F(GangVictimsTest, MembersAboveTheirGangsMinimumAreEvictedFirst) {
  addRack("a", 4);
  addRack("b", 4);
  addRunning("elastic", "a", 4, 2, startedAt(1));
  addRunning("tight", "b", 4, 4, startedAt(2));
  preemptWith(2);
  EXPECT_THAT(victims(), ElementsAre(HasSubstr("elastic"), HasSubstr("elastic")));
}

TEST_F(GangVictimsTest, ASinglePreemptorEvictsALonePodRatherThanAGang) {
  addRack("a", 1);
  h.add(running("alone", "a0", "2").started(base::WallTime(1s)));
  for (int i = 0; i < 2; ++i)
    h.add(member("tight", i, 2).cpu("1").node("a0").started(base::WallTime(2s)));
  h.add(wanting("urgent", "2", 1000));
  h.settle();
  answerNominations();
  EXPECT_THAT(victims(), ElementsAre("alone"));
}

TEST_F(GangVictimsTest, OneLargeGangIsEvictedRatherThanTwoSmallOnes) {
  addRack("a", 4);
  addRack("b", 2);
  addRack("c", 2);
  addRunning("large", "a", 4, 4, startedAt(1));
  addRunning("one", "b", 2, 2, startedAt(2));
  addRunning("two", "c", 2, 2, startedAt(3));
  preemptWith(4);
  EXPECT_THAT(victims(), ElementsAre("large-0", "large-1", "large-2", "large-3"));
}

TEST_F(GangVictimsTest, TheSmallestGangThatFreesEnoughCapacityIsEvicted) {
  addRack("a", 4);
  addRack("b", 2);
  addRunning("large", "a", 4, 4, startedAt(2));
  addRunning("small", "b", 2, 2, startedAt(1));
  preemptWith(2);
  EXPECT_THAT(victims(), ElementsAre("small-0", "small-1"));
}

TEST_F(GangVictimsTest, OtherPodsAreSparedIfEvictingAWholeGangFreesEnough) {
  addRack("a", 3);
  addRack("b", 2);
  addRunning("whole", "a", 3, 3,
             [](PodBuilder& pod) { pod.annotation("stowage.dev/disruption-mode", "All"); });
  h.add(running("x", "b0", "4"));
  h.add(running("y", "b1", "4"));
  preemptWith(3);
  EXPECT_THAT(victims(), ElementsAre("whole-0", "whole-1", "whole-2"));
}

TEST_F(GangVictimsTest, AGangDoesNotWaitForAVictimOnALostNode) {
  addRack("a", 3);
  for (int i = 0; i < 3; ++i)
    h.add(running(fmt::format("v{}", i), fmt::format("a{}", i), "4")
              .started(base::WallTime(std::chrono::seconds(9 - i))));
  preemptWith(2);
  ASSERT_THAT(victims(), ElementsAre("v0", "v1"));
  evictionDone(0);
  evictionDone(1);
  leaving("v0");
  leaving("v1");
  wait();
  h.add(node("a0").taint("node.kubernetes.io/unreachable", "", kubeapi::TaintEffect::kNoSchedule));
  wait();
  answerNominations();
  EXPECT_THAT(victims(), ElementsAre("v0", "v1", "v2"));
}

TEST_F(GangVictimsTest, AnEventSaysThatThePriorityClassOfAPodGroupHasNoEffect) {
  auto group = object<kubeapi::VolcanoPodGroup>(2);
  group.priority_class = "high";
  show(group);
  addGang("g", 2, 2, [](PodBuilder& pod) { pod.annotation("scheduling.k8s.io/group-name", "g"); });
  addRack("a", 2);
  wait();
  EXPECT_THAT(h.notes("PodGroupPriorityIgnored"),
              ElementsAre(HasSubstr("set priorityClassName: high in the pod template")));
}

}  // namespace
}  // namespace stowage::testing::gangs
