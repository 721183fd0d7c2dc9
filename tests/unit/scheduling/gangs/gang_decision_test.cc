// Tests how the scheduler places a gang, preempts pods for it, or reports why it is unschedulable.
#include "unit/scheduling/gangs/gang_fixture.h"

namespace stowage::testing::gangs {
namespace {

void inOneRack(PodBuilder& pod) { pod.annotation("stowage.dev/topology-key", "rack"); }
void important(PodBuilder& pod) { pod.priority(100); }
void ofVolcano(PodBuilder& pod) { pod.annotation("scheduling.volcano.sh/group-name", "g"); }

TEST_F(Gangs, AnIncompleteGangIsReportedAfterTwoSeconds) {
  addRack("a", 3);
  addGang("g", 2, 3);
  EXPECT_EQ(told("g-0"), "");
  h.advance(2s);
  h.settle();
  EXPECT_EQ(told("g-0"), "Unschedulable: waiting for pod group \"g\": 2 of its 3 pods exist");
  h.add(member("g", 2, 3));
  h.settle();
  EXPECT_EQ(sent(), "g-0 g-1 g-2");
}

TEST_F(Gangs, TheBackoffIsRespectedAndDoesNotGrowWithTheGangSize) {
  addGang("g", 25, 25);
  const auto attempts = [this] {
    return h.metrics.value("stowage_scheduler_pod_group_attempts_total", "result=unschedulable");
  };
  for (int i = 1; i < 8; ++i) {
    addRack("r" + std::to_string(i), 1);
    h.settle();
    EXPECT_EQ(attempts(), i);
    wait();
    EXPECT_EQ(attempts(), i + 1);
  }
  wait();
  EXPECT_EQ(attempts(), 8) << "nothing has changed";
}

TEST_F(Gangs, ASmallMemberIsPlacedFirstIfALargeOneHasAffinityToIt) {
  addRack("a", 2);
  h.add(member("g", 0, 2).affinity("role=head", "rack"));
  h.add(member("g", 1, 2).cpu("1").label("role", "head"));
  h.settle();
  EXPECT_EQ(sent(), "g-1 g-0");
}

TEST_F(Gangs, TheFirstPodWaitsUntilMinResourcesIsFree) {
  addRack("a", 1);
  auto group = object<kubeapi::VolcanoPodGroup>(1);
  group.min_resources =
      resources({{"cpu", "8"}, {"count/pods", "2"}, {"requests.cpu", "8"}, {"pods", "2"}});
  show(group);
  addGang("g", 1, 1, ofVolcano);
  EXPECT_THAT(told("g-0"), HasSubstr("minResources cannot be satisfied: less than 8 cpu"));
  addRack("b", 1);
  wait();
  EXPECT_EQ(sent(), "g-0");
}

TEST_F(Gangs, AGangWaitsForMinResourcesEvenIfItsMinimumOfPodsFits) {
  addRack("a", 2);
  addGang("g", 3, 1, ofVolcano);
  auto group = object<kubeapi::VolcanoPodGroup>(0);
  group.min_resources = resources({{"cpu", "12"}});
  show(group);
  EXPECT_EQ(sent(), "");
  addRack("b", 1);
  wait();
  EXPECT_EQ(sent(), "g-0 g-1 g-2");
}

TEST_F(Gangs, MinResourcesCountsTaintedPoolsButNoBrokenNodesAndNoControlPlane) {
  const auto tainted = [&](const char* name, const char* key) {
    return node(name).taint(key, "", kubeapi::TaintEffect::kNoSchedule).build();
  };
  addRack("a", 1);
  h.add(tainted("spot", "spot"));
  h.add(tainted("control", "node-role.kubernetes.io/control-plane"));
  const auto broken = tainted("broken", "node.kubernetes.io/unreachable");
  h.add(broken);
  auto group = object<kubeapi::VolcanoPodGroup>(1);
  group.min_resources = resources({{"cpu", "12"}});
  show(group);
  addGang("g", 1, 1, ofVolcano);
  EXPECT_EQ(sent(), "");
  h.scheduler->handle(scheduling::NodeChange{broken, node("broken")});
  wait();
  EXPECT_EQ(sent(), "g-0");
}

TEST_F(Gangs, TheMessageNamesTheSettingIfTheControllerCreatesPodsOneByOne) {
  addGang("set", 1, 2, [](PodBuilder& pod) { pod.edit().meta.owners[0].kind = "StatefulSet"; });
  addGang("web", 1, 2, [](PodBuilder& pod) { pod.edit().meta.owners[0].kind = "ReplicaSet"; });
  wait();
  EXPECT_THAT(told("set-0"), HasSubstr("podManagementPolicy: Parallel"));
  EXPECT_THAT(told("web-0"), HasSubstr("maxSurge: 100%"));
}

TEST_F(Gangs, InvalidAnnotationsAreRefusedUntilTheyAreCorrected) {
  addRack("a", 2);
  addGang("zero", 1, 0);
  EXPECT_THAT(told("zero-0"), HasSubstr("SchedulerError: stowage.dev/min-count is \"0\""));
  addGang("mode", 1, 1, [](PodBuilder& pod) { pod.label("stowage.dev/disruption-mode", "some"); });
  EXPECT_THAT(told("mode-0"), HasSubstr("give All or Single"));
  h.add(member("g", 1, 1));
  addGang("g", 1, 2);
  EXPECT_THAT(told("g-1"), HasSubstr("should have the same stowage.dev/min-count"));
  h.update(member("g", 1, 2));
  wait();
  EXPECT_EQ(sent(), "g-0 g-1");
}

TEST_F(Gangs, AnUnsupportedGangAnnotationIsRefusedUnlessOursIsAlsoSet) {
  addRack("a", 1);
  h.add(makePod("p").annotation("pod-group-name", "g"));
  addGang("g", 1, 1, [](PodBuilder& pod) { pod.annotation("pod-group-name", "g"); });
  EXPECT_THAT(told("p"),
              HasSubstr("SchedulerError: a gang that is named by pod-group-name is not"));
  EXPECT_EQ(sent(), "g-0");
}

TEST_F(Gangs, UnsupportedVolcanoFieldsAreRefusedAndNamed) {
  addRack("a", 3);
  addGang("g", 3, 2, ofVolcano);
  auto group = object<kubeapi::VolcanoPodGroup>(2);
  const auto expectRefusal = [&](const std::string& field) {
    show(group);
    EXPECT_THAT(told("g-0"), HasSubstr("SchedulerError: spec." + field));
  };
  group.min_task_members = {{"head", 1}, {"worker", 1}};
  expectRefusal("minTaskMember");
  group.hard_network_topology = true;
  expectRefusal("networkTopology");
  group.has_sub_groups = true;
  expectRefusal("subGroupPolicy");
  EXPECT_EQ(sent(), "");
}

TEST_F(Gangs, SelectsTheSmallestRackThatFitsAllMembers) {
  addRack("a", 4);
  addRack("b", 3);
  addRack("c", 2);
  addGang("g", 3, 2, inOneRack);
  for (const char* pod : {"g-0", "g-1", "g-2"}) EXPECT_THAT(h.boundTo(pod), HasSubstr("b"));
}

TEST_F(Gangs, SelectsTheRackThatFitsMostMembersAndAddsTheRestThereLater) {
  addRack("a", 2);
  addRack("b", 3);
  addGang("g", 4, 2, inOneRack);
  h.confirmAll();
  wait();
  EXPECT_EQ(sent(), "g-0 g-1 g-2");
  EXPECT_THAT(told("g-3"), HasSubstr("rack=b: no further member fits"));
  h.add(node("new").label("rack", "b"));
  wait();
  EXPECT_EQ(h.boundTo("g-3"), "new");
}

TEST_F(Gangs, AGangWaitsForNodesWithItsTopologyKey) {
  h.add(node("n"));
  addGang("g", 1, 1, inOneRack);
  EXPECT_THAT(told("g-0"), HasSubstr("no node has the label rack"));
  h.scheduler->handle(scheduling::NodeChange{node("n"), node("n").label("rack", "a")});
  wait();
  EXPECT_EQ(sent(), "g-0");
}

// addFullRack() fills each node with one pod: pod on-a0 runs on node a0, and so on. allow() sets
// one PodDisruptionBudget, which by default selects all these pods.
class GangPreemption : public Gangs {
 protected:
  void addFullRack(const std::string& rack, int nodes, int priority = 0) {
    addRack(rack, nodes);
    for (int i = 0; i < nodes; ++i) {
      const std::string name = rack + std::to_string(i);
      h.add(running("on-" + name, name, "4", priority).label("app", "web"));
    }
  }
  void allow(int disruptions, std::string_view pods = "app=web") {
    auto budget = std::make_shared<kubeapi::PodDisruptionBudget>();
    budget->meta = makePod("web").build()->meta;
    budget->selector = selector(pods);
    budget->disruptions_allowed = disruptions;
    h.scheduler->handle(scheduling::ObjectChange<kubeapi::PodDisruptionBudget>{
        std::exchange(budget_, budget), budget});
  }
  void answerNominations() {
    for (const auto& patch : std::exchange(h.evictor.nominations, {}))
      h.scheduler->handle(scheduling::NominationAnswer{patch.pod, WriteOutcome::kDone, ""});
  }
  [[nodiscard]] std::size_t evictions() const { return h.evictor.evictions.size(); }

 private:
  kubeapi::PodDisruptionBudgetPtr budget_;
};

TEST_F(GangPreemption, AllMembersAreNominatedBeforeEvictionsAndKeepTheFreedCapacity) {
  addFullRack("a", 2);
  addGang("g", 2, 2, important);
  nominationDone();
  EXPECT_EQ(evictions(), 0U);
  h.evictor.nominations.pop_back();
  answerNominations();
  evictionDone(0);
  evictionDone(1);
  h.remove(h.seen("on-a0"));
  h.add(wanting("other", "4", 0));
  wait();
  EXPECT_EQ(sent(), "");
  h.remove(h.seen("on-a1"));
  wait();
  EXPECT_EQ(sent(), "g-0 g-1");
  EXPECT_EQ(evictions(), 2U);
}

TEST_F(GangPreemption, NoPodIsEvictedUnlessTheMinimumThenFits) {
  addFullRack("a", 2);
  addGang("g", 3, 3, important);
  EXPECT_TRUE(h.evictor.nominations.empty());
  EXPECT_THAT(told("g-0"), HasSubstr("does not fit without the pods of lower priority either"));
}

TEST_F(GangPreemption, NoPodIsEvictedAfterAFailedNomination) {
  addFullRack("a", 2);
  addGang("g", 2, 2, important);
  nominationDone(WriteOutcome::kFailed);
  h.evictor.nominations.pop_back();
  answerNominations();
  EXPECT_EQ(evictions(), 0U);
}

TEST_F(GangPreemption, NoPodIsEvictedForAGangThatHasLostAMember) {
  addFullRack("a", 2);
  addGang("g", 2, 2, important);
  h.remove(h.seen("g-1"));
  answerNominations();
  EXPECT_EQ(evictions(), 0U);
}

TEST_F(GangPreemption, OneBudgetCountsTheVictimsOfAllMembers) {
  addFullRack("a", 2);
  allow(1);
  addGang("g", 2, 2, important);
  EXPECT_THAT(told("g-0"), HasSubstr("it would violate a PodDisruptionBudget"));
  allow(2);
  wait();
  answerNominations();
  EXPECT_EQ(evictions(), 2U);
}

TEST_F(GangPreemption, ABudgetIsCheckedAgainAfterTheNominations) {
  addFullRack("a", 2);
  allow(2);
  addGang("g", 2, 2, important);
  allow(1);
  answerNominations();
  EXPECT_EQ(evictions(), 0U);
}

TEST_F(GangPreemption, TwoGangsDoNotSpendTheSameBudget) {
  addFullRack("a", 4);
  allow(2);
  addGang("g", 2, 2, important);
  addGang("next", 2, 2, important);
  answerNominations();
  EXPECT_EQ(evictions(), 2U);
  allow(0);
  wait();
  allow(2);
  wait();
  answerNominations();
  EXPECT_EQ(evictions(), 4U);
}

TEST_F(GangPreemption, ABudgetWithAnEmptySelectorProtectsItsWholeNamespace) {
  addRack("a", 1);
  h.add(running("without-labels", "a0", "4"));
  allow(0, "");
  addGang("g", 1, 1, important);
  EXPECT_THAT(told("g-0"), HasSubstr("it would violate a PodDisruptionBudget"));
  allow(1, "");
  wait();
  answerNominations();
  EXPECT_EQ(evictions(), 1U);
}

TEST_F(GangPreemption, SelectsTheRackWhoseVictimsHaveTheLowestPriority) {
  addFullRack("a", 2, 50);
  addFullRack("b", 2);
  addGang("g", 2, 2, [](PodBuilder& pod) { inOneRack(pod.priority(100)); });
  answerNominations();
  ASSERT_EQ(evictions(), 2U);
  for (const auto& each : h.evictor.evictions)
    EXPECT_THAT(each.victim.name.str(), HasSubstr("on-b"));
}

TEST_F(GangPreemption, AGangWithDisruptionModeAllIsEvictedWholeIfItsBudgetAllows) {
  addRack("a", 3);
  addGang("old", 3, 3, [](PodBuilder& pod) {
    pod.label("app", "web").annotation("stowage.dev/disruption-mode", "all");
  });
  h.confirmAll();
  allow(2);
  addGang("g", 2, 2, important);
  EXPECT_TRUE(h.evictor.nominations.empty());
  allow(3);
  wait();
  answerNominations();
  expectVictims({"old-0", "old-1", "old-2"});
}

}  // namespace
}  // namespace stowage::testing::gangs
