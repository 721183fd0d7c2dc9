// A group steers a StatefulSet: updates, scaling, budgets, and the way back.
#include "unit/statefulgroup/reconcile/steering_fixture.h"

namespace stowage::testing {
namespace {

using ::testing::Contains;
using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

Json bareStrategy() { return {{"type", "RollingUpdate"}}; }

class Steering : public SteeredGroup {
 protected:
  void putChartsBudget(int min_available, int expected_pods = 3, const char* name = "chart") {
    cluster.store(
        {Resource::kBudgets, name},
        {{"metadata", {{"name", name}, {"uid", name}, {"generation", 1}}},
         {"spec",
          {{"minAvailable", min_available}, {"selector", {{"matchLabels", {{"app", "db"}}}}}}},
         {"status",
          {{"observedGeneration", 1},
           {"desiredHealthy", min_available},
           {"expectedPods", expected_pods}}}});
  }
  void expectLeftToTheStatefulSet(const char* steering) {
    EXPECT_EQ(condition("Steering"), steering);
    change(setImage("db:2"));
    EXPECT_THAT(revisions(), Each("db-2"));
    EXPECT_THAT(takeRemovals(), IsEmpty());
  }
};

TEST_F(Steering, AdoptionRestartsNothingAndAddsABudget) {
  adopt();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(held(), ElementsAre("db-0", "db-1", "db-2"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(condition("Steering"), "True/Holding");
  EXPECT_EQ(minAvailable(), 2);
  EXPECT_EQ((*cluster.find(Resource::kBudgets, "db-0"))["spec"]["selector"],
            Json({{"matchLabels", {{"app", "db"}}}}));
  EXPECT_EQ(strategy()["rollingUpdate"], Json({{"partition", 0}}));
  const int writes = cluster.writes();
  run();
  EXPECT_EQ(cluster.writes(), writes);
}

class SteeringWithPolicy : public Steering, public ::testing::WithParamInterface<const char*> {
 protected:
  void SetUp() override {
    adopt({{"podManagementPolicy", GetParam()}});
    for (const char* pod : {"db-0", "db-1"}) cluster.setRole(pod, "follower");
    cluster.setRole("db-2", "leader");
    settle();
  }
};
INSTANTIATE_TEST_SUITE_P(Policies, SteeringWithPolicy,
                         ::testing::Values("Parallel", "OrderedReady"));

TEST_P(SteeringWithPolicy, EachMemberRestartsOnceAndTheLeaderLast) {
  change(setImage("db:2"));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-1", "db-0", "db-2"));
  EXPECT_THAT(revisions(), Each("db-2"));
  EXPECT_THAT(held(), SizeIs(3));
}

TEST_P(SteeringWithPolicy, ABrokenImageStopsOneMemberAndARollbackRepairsIt) {
  bad_images = {"db:bad"};
  change(setImage("db:bad"));
  clock.advance(std::chrono::minutes(11));
  losePod("db-0");
  EXPECT_THAT(revisions(), ElementsAre("db-1", "db-bad", "db-1"));
  EXPECT_EQ(condition("Stalled"), "True/ProgressDeadlineExceeded");
  restart();
  change(setImage("db:1"));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-1", "db-1"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_P(SteeringWithPolicy, AMemberThatFailsBesideABrokenImageKeepsItsPodAfterARestart) {
  bad_images = {"db:bad"};
  change(setImage("db:bad"));
  unready = {"db-0"};
  run();
  restart();
  clock.advance(std::chrono::minutes(2));
  run();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-1"));
}

TEST_P(SteeringWithPolicy, ScalingEndsInBothDirections) {
  change({{"replicas", 5}});
  EXPECT_THAT(held(), SizeIs(5));
  EXPECT_EQ(minAvailable(), 4);
  Json both = setImage("db:2");
  both["replicas"] = 3;
  change(both);
  EXPECT_THAT(revisions(), ElementsAre("db-2", "db-2", "db-2"));
  change({{"replicas", 0}});
  EXPECT_THAT(pods(), IsEmpty());
  EXPECT_THAT(cluster.names(Resource::kBudgets), IsEmpty());
}

TEST_P(SteeringWithPolicy, AnUpdateEndsWhereverTheOperatorCrashes) {
  for (int writes = 0; writes < 30; ++writes) {
    const std::string tag = std::to_string(writes + 2);
    cluster.crashAfter(writes);
    try {
      change(setImage("db:" + tag));
    } catch (const OperatorCrash&) {
      restart();
    }
    cluster.crashAfter(std::nullopt);
    run();
    EXPECT_THAT(revisions(), Each("db-" + tag));
    EXPECT_THAT(takeRemovals(), SizeIs(3)) << "crash after " << writes;
  }
}

TEST_F(Steering, AnUnreadyMemberIsUpdatedFirst) {
  adopt();
  unready = {"db-0"};
  run();
  clock.advance(std::chrono::minutes(2));
  change(setImage("db:2"));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0"));
  unready.clear();
  run();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-2", "db-1"));
}

TEST_F(Steering, WithOrderedReadyNoPodIsReplacedAboveAnUnreadyOne) {
  adopt({{"podManagementPolicy", "OrderedReady"}});
  unready = {"db-0", "db-2"};
  run();
  clock.advance(std::chrono::minutes(2));
  change(setImage("db:2"));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0"));
}

TEST_F(Steering, TheChartsPartitionStays) {
  const Json partition = {{"updateStrategy", {{"rollingUpdate", {{"partition", 2}}}}}};
  adopt(partition);
  change(setImage("db:2"));
  EXPECT_THAT(revisions(), ElementsAre("db-1", "db-1", "db-2"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  change({{"updateStrategy", {{"rollingUpdate", {{"partition", 0}}}}}});
  EXPECT_THAT(revisions(), Each("db-2"));
  cluster.deleteGroup("db");
  run();
  EXPECT_EQ(strategy()["rollingUpdate"], Json({{"partition", 0}}));
}

// Without rollingUpdate, Kubernetes 1.37 would delete and recreate the outdated pod for ever.
TEST_F(Steering, AMemberThatIsLostWhileTheOperatorIsDownGetsTheNewRevision) {
  adopt();
  putSteeredSet(cluster, setImage("db:2"));
  asAnotherClient([&] { cluster.remove({Resource::kPods, "ns", "db-0"}, {}); });
  while (kubelet()) {
  }
  EXPECT_THAT(revisions(), ElementsAre("db-2", "db-1", "db-1"));
}

TEST_F(Steering, OnDeleteUpdatesNothingUnlessTheGroupAsks) {
  adopt({{"updateStrategy", {{"type", "OnDelete"}}}});
  change(setImage("db:2"));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(condition("Steering"), "False/OnDelete");
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  put(steeringSpec({{"updateStrategy", {{"rollingUpdate", Json::object()}}}}));
  run();
  EXPECT_THAT(revisions(), Each("db-2"));
}

TEST_F(Steering, OneOrTwoVotersAreNotHeld) {
  for (const int replicas : {1, 2}) {
    Json set = setImage("db:1");
    set["replicas"] = replicas;
    adopt(set);
    EXPECT_THAT(held(), IsEmpty());
    EXPECT_THAT(cluster.names(Resource::kBudgets), IsEmpty());
    expectLeftToTheStatefulSet("False/CannotSpareMember");
    EXPECT_EQ(condition("Ready"), "True/AllReady");
  }
}

TEST_F(Steering, APrimaryWithOneReplicaIsHeld) {
  adopt({{"replicas", 2}}, {{"consensus", {{"type", "PrimaryReplica"}}}});
  change(setImage("db:2"));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-1", "db-0"));
}

TEST_F(Steering, ABudgetThatAllowsNothingEndsTheHold) {
  adopt();
  putChartsBudget(3);
  run();
  EXPECT_THAT(messageOf("Steering"), HasSubstr("PodDisruptionBudget chart allows no eviction"));
  expectLeftToTheStatefulSet("False/CannotSpareMember");
}

TEST_F(Steering, TwoBudgetsEndTheHoldOnlyIfBothStay) {
  adopt();
  putChartsBudget(2);
  putChartsBudget(2, 3, "renamed");
  run();
  EXPECT_THAT(held(), SizeIs(3));
  clock.advance(std::chrono::minutes(1));
  run();
  EXPECT_THAT(messageOf("Steering"), HasSubstr("chart and renamed select the pods"));
  expectLeftToTheStatefulSet("False/CannotSpareMember");
}

TEST_F(Steering, ABudgetThatIsNeverComputedEndsTheHold) {
  adopt();
  putChartsBudget(2, 0);
  run();
  EXPECT_THAT(held(), SizeIs(3));
  clock.advance(std::chrono::minutes(1));
  run();
  EXPECT_THAT(messageOf("Steering"), HasSubstr("cannot compute PodDisruptionBudget chart"));
  expectLeftToTheStatefulSet("False/CannotSpareMember");
}

TEST_F(Steering, NoMemberStopsWhileAPodLacksANewClaim) {
  adopt();
  Json set = setImage("db:2");
  set["volumeClaimTemplates"] = Json::parse(R"([{"metadata": {"name": "logs"}}])");
  change(set);
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(status().dump(), HasSubstr("db-0 lacks the StatefulSet's claim logs"));
}

TEST_F(Steering, NoMemberStopsWhileAPodIsNotAdopted) {
  adopt();
  Json orphan = *cluster.find(Resource::kPods, "db-0");
  orphan["metadata"].erase("ownerReferences");
  cluster.store({Resource::kPods, "db-0"}, orphan);
  change(setImage("db:2"));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(status().dump(), HasSubstr("the StatefulSet has not adopted db-0"));
}

TEST_F(Steering, TheChartsBudgetReplacesTheGroupsAndHoldsWhileAPodIsMissing) {
  adopt();
  putChartsBudget(2, 2);
  change(setImage("db:2"));
  EXPECT_THAT(cluster.names(Resource::kBudgets), ElementsAre("chart"));
  EXPECT_EQ(condition("BudgetsSynced"), "True/OtherBudget");
  EXPECT_THAT(takeRemovals(), SizeIs(3));
}

TEST_F(Steering, WithoutThePolicyTheGroupIsNotReadyAndLeavesUpdatesAlone) {
  cluster.has_hold = false;
  adopt();
  EXPECT_EQ(condition("Ready"), "False/HoldMissing");
  EXPECT_THAT(events.lines, Contains(HasSubstr("HoldFailed")));
  expectLeftToTheStatefulSet("False/HoldMissing");
  cluster.has_hold = true;
  run();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(Steering, TwoDeletionsByAnotherClientShowThatTheHoldIsBypassed) {
  adopt();
  putSteeredSet(cluster, setImage("db:2"));
  stepSteeredSet(cluster);
  for (const char* pod : {"db-2", "db-1"}) {
    asAnotherClient([&] { cluster.remove({Resource::kPods, "ns", pod}, {}); });
    pass();
  }
  restart();
  run();
  EXPECT_EQ(condition("Ready"), "False/HoldBypassed");
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(revisions(), Each("db-2"));
  EXPECT_THAT(held(), SizeIs(3));
  put(steeringSpec());
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(Steering, AGroupWithoutItsStatefulSetSaysSoAndCreatesNothing) {
  put(steeringSpec({{"agent", {{"postRestart", {{"command", {"true"}}}}}}}));
  EXPECT_EQ(condition("Ready"), "False/StatefulSetNotFound");
  EXPECT_EQ(condition("Available"), "Unknown/StatefulSetNotFound");
  EXPECT_THAT(pods(), IsEmpty());
  cluster.deleteGroup("db");
  settle();
  EXPECT_THAT(cluster.names(Resource::kGroups), IsEmpty());
}

TEST_F(Steering, AStatefulSetThatComesAfterItsGroupHasLostNoQuorum) {
  put(steeringSpec());
  putSteeredSet(cluster, Json::object());
  pass();
  EXPECT_EQ(condition("Available"), "False/Forming");
  run();
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
}

TEST_F(Steering, TheStrategyRecreateIsNotSteered) {
  adopt();
  change({{"updateStrategy", {{"type", "Recreate"}}}});
  EXPECT_EQ(condition("Ready"), "False/StatefulSetUnsupported");
  EXPECT_THAT(held(), IsEmpty());
}

TEST_F(Steering, DeletingTheGroupRemovesOnlyItsLabels) {
  adopt();
  cluster.deleteGroup("db");
  run();
  EXPECT_THAT(cluster.names(Resource::kGroups), IsEmpty());
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(strategy(), bareStrategy());
  for (const std::string& pod : pods())
    EXPECT_EQ((*cluster.find(Resource::kPods, pod))["metadata"]["labels"],
              Json({{"app", "db"}, {"controller-revision-hash", "db-1"}}));
}

TEST_F(Steering, ADeletedGroupWaitsForAnUnreadyMemberAndLetsARollbackThrough) {
  adopt();
  cluster.setRole("db-2", "leader");
  for (const char* pod : {"db-0", "db-1"}) cluster.setRole(pod, "follower");
  bad_images = {"db:bad"};
  change(setImage("db:bad"));
  cluster.deleteGroup("db");
  run();
  EXPECT_THAT(messageOf("Ready"), HasSubstr(R"("terminationOrder":"Unordered")"));
  EXPECT_TRUE(cluster.serves("db-2"));
  change(setImage("db:1"));
  EXPECT_THAT(cluster.names(Resource::kGroups), IsEmpty());
  EXPECT_THAT(revisions(), Each("db-1"));
  EXPECT_EQ(strategy(), bareStrategy());
}

TEST_F(Steering, TerminationOrderUnorderedSkipsThatWait) {
  adopt();
  bad_images = {"db:bad"};
  change(setImage("db:bad"));
  cluster.deleteGroup("db");
  put(steeringSpec({{"terminationOrder", "Unordered"}}));
  EXPECT_THAT(cluster.names(Resource::kGroups), IsEmpty());
  EXPECT_THAT(held(), IsEmpty());
}

TEST_F(Steering, ThePodsOfAGroupThatWasRemovedByForceAreReleased) {
  adopt();
  SimulatedCluster::Objects objects = cluster.objects();
  objects.erase({Resource::kGroups, "db"});
  cluster.restore(objects, cluster.version());
  asAnotherClient([&] { pass(); });
  EXPECT_THAT(held(), IsEmpty());
}

TEST_F(Steering, AGroupThatLostItsPodOwnerInARollbackLeavesUpdatesToTheStatefulSet) {
  adopt();
  Json group = *cluster.find(Resource::kGroups, "db");
  group["spec"].erase("podOwner");
  cluster.store({Resource::kGroups, "db"}, group);
  run();
  EXPECT_EQ(condition("Ready"), "False/SpecInvalid");
  EXPECT_THAT(held(), IsEmpty());
  change(setImage("db:2"));
  EXPECT_THAT(revisions(), ElementsAre("db-2", "db-2", "db-2"));
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

TEST_F(Steering, APausedGroupHoldsUpdatesButLetsScalingEnd) {
  adopt({{"replicas", 5}}, {{"managementPolicy", "Paused"}});
  Json both = setImage("db:2");
  both["replicas"] = 3;
  change(both);
  EXPECT_THAT(revisions(), ElementsAre("db-1", "db-1", "db-1"));
}

}  // namespace
}  // namespace stowage::testing
