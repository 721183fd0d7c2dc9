// Tests the lifecycle of a group: creating, scaling, healing and stopping it. Every write is
// checked against the invariants. Updates are tested in rollout_test.cc.
#include <gmock/gmock.h>

#include <algorithm>

#include "testing/statefulgroup/group_harness.h"

namespace stowage::testing {
namespace {

using statefulgroup::Resource;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;

class GroupLife : public GroupTest {};

TEST_F(GroupLife, CreatesEverythingThatTheGroupOwns) {
  put(2, 3, withClaims());
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-1", "db-0-2", "db-1-0", "db-1-1", "db-1-2"));
  EXPECT_THAT(claims(), SizeIs(6));
  EXPECT_THAT(cluster.names(Resource::kServices), ElementsAre("db-0-peers", "db-1-peers"));
  EXPECT_THAT(cluster.names(Resource::kRevisions), SizeIs(1));
  ASSERT_THAT(cluster.names(Resource::kBudgets), ElementsAre("db-0", "db-1"));
  EXPECT_EQ(minAvailable(), 2);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
  EXPECT_EQ(condition("Progressing"), "False/Idle");
  EXPECT_EQ(status()["readyReplicas"], 6);
  EXPECT_EQ(status()["replicas"], 3);
  EXPECT_EQ(status()["quorateShards"], 2);
  EXPECT_EQ(status()["currentRevision"], status()["updateRevision"]);
}

TEST_F(GroupLife, WritesNothingWhenNothingHasChanged) {
  put(2, 3, withClaims());
  const int writes = cluster.writes();
  for (int i = 0; i < 3; ++i) {
    restart();
    EXPECT_EQ(pass().kind, controlloop::ReconcileResult::Kind::kDone);
  }
  EXPECT_EQ(cluster.writes(), writes);
}

TEST_F(GroupLife, AReconcileWaitsUntilTheCachesShowThePreviousWrites) {
  put(1, 3);
  cluster.putGroup("db", groupSpec(1, 5));
  pass();
  int requests = 0;  // includes requests that would be refused
  cluster.on_arrival = [&] { ++requests; };
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(passOnOldCaches().kind, controlloop::ReconcileResult::Kind::kRequeueAfter);
  }
  EXPECT_EQ(requests, 0);
  cluster.on_arrival = nullptr;
  settle();
  // The new pod is deleted at once, so the caches never show it. After a while, the operator stops
  // waiting and reads from the API server.
  cluster.putGroup("db", groupSpec(1, 7));
  pass();
  asAnotherClient([&] { cluster.remove({Resource::kPods, "ns", "db-0-6"}, {}); });
  EXPECT_EQ(pass().kind, controlloop::ReconcileResult::Kind::kRequeueAfter);
  clock.advance(std::chrono::seconds(11));
  settle();
  EXPECT_THAT(pods(), SizeIs(7));
}

TEST_F(GroupLife, VolumesGrowAtOnceOrWithTheNextPod) {
  const auto storage = [&](const char* claim) {
    return (*cluster.find(Resource::kClaims, claim))["spec"]["resources"]["requests"]["storage"]
        .get<std::string>();
  };
  Json more = withClaims();
  put(1, 3, more);
  takeRemovals();
  more["volumeClaimTemplates"][0]["spec"]["resources"]["requests"]["storage"] = "2Gi";
  put(1, 3, more);
  EXPECT_EQ(storage("data-db-0-0"), "2Gi");
  EXPECT_EQ(storage("data-db-0-2"), "2Gi");
  EXPECT_THAT(takeRemovals(), IsEmpty());
  more["volumeClaimTemplates"][0]["spec"]["resources"]["requests"]["storage"] = "3Gi";
  more["volumeExpansionPolicy"] = "OnRecreate";
  put(1, 3, more);
  EXPECT_EQ(storage("data-db-0-1"), "2Gi");
  cluster.drain("db-0-1");
  settle();
  EXPECT_EQ(storage("data-db-0-1"), "3Gi");
  EXPECT_EQ(storage("data-db-0-0"), "2Gi");
}

TEST_F(GroupLife, ScalesOutAndInOneMemberAtATime) {
  put(1, 3);
  put(1, 5);
  EXPECT_THAT(pods(), SizeIs(5));
  EXPECT_EQ(minAvailable(), 4);
  takeRemovals();
  put(1, 3);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-4", "db-0-3"));
  EXPECT_EQ(minAvailable(), 2);
  put(1, 1);
  EXPECT_THAT(pods(), ElementsAre("db-0-0"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(minAvailable(), 1);
}

TEST_F(GroupLife, AScaleOutLosesNoQuorum) {
  const Json primary = {{"consensus", {{"type", "PrimaryReplica"}}}};
  put(1, 3, primary);
  unready = {"db-0-3", "db-0-4"};
  put(1, 5, primary);
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
  EXPECT_EQ(status()["shards"][0]["minHealthy"], 2);
  unready.clear();
  settle();
  EXPECT_EQ(status()["shards"][0]["minHealthy"], 4);
  EXPECT_THAT(events.lines, Not(Contains(HasSubstr("QuorumLost"))));
  unready = {"db-0-3", "db-0-4"};
  settle();
  EXPECT_EQ(condition("Available"), "False/QuorumLost");
}

TEST_F(GroupLife, ScaleInWaitsUntilEnoughMembersAreAvailable) {
  put(1, 5);
  unready = {"db-0-0", "db-0-1", "db-0-2"};
  kubelet();
  put(1, 3);
  EXPECT_THAT(pods(), SizeIs(5));
  EXPECT_EQ(condition("Available"), "False/QuorumLost");
  EXPECT_THAT(
      events.lines,
      Contains(HasSubstr("Warning QuorumLost shard 0 has too few available members")).Times(1));
  unready.clear();
  settle();
  EXPECT_THAT(pods(), SizeIs(3));
  EXPECT_THAT(events.lines, Contains(HasSubstr("Normal QuorumRegained")).Times(1));
}

TEST_F(GroupLife, OfflineReplicasNameTheMembersThatLeave) {
  put(1, 3, withClaims());
  takeRemovals();
  // The next free ordinal is added before the offline member leaves.
  put(1, 3, withClaims({{"offlineReplicas", {"0/1"}}}));
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-2", "db-0-3"));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1"));
  EXPECT_THAT(claims(), SizeIs(4));  // whenScaled is Retain
  // If replicas is lowered at the same time, the named members are removed without replacement.
  put(1, 5);
  put(1, 3, {{"offlineReplicas", {"*/0", "*/2"}}});
  EXPECT_THAT(pods(), ElementsAre("db-0-1", "db-0-3", "db-0-4"));
}

TEST_F(GroupLife, EndedPodsAreReplaced) {
  put(1, 3);
  cluster.end("db-0-1", "Succeeded");
  cluster.end("db-0-2", "Failed");
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupLife, ARefusedTemplateIsReportedAndChangesNothing) {
  put(1, 3);
  const std::string old = revisionOf("db-0-0");
  takeRemovals();
  cluster.admission = [](const Json& pod) {
    return pod["spec"]["containers"][0]["image"] == "bad"
               ? std::string("Pod \"db-0-0\" is invalid: spec.containers[0].image")
               : std::string();
  };
  put(1, 3, withImage("bad"));
  EXPECT_EQ(condition("TemplateValid"), "False/Rejected");
  EXPECT_EQ(condition("Ready"), "False/TemplateInvalid");
  EXPECT_THAT(takeRemovals(), IsEmpty());
  cluster.drain("db-0-0");
  settle();
  EXPECT_EQ(revisionOf("db-0-0"), old);
  put(1, 3);
  EXPECT_EQ(condition("TemplateValid"), "True/Accepted");
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupLife, APausedGroupIsNotChanged) {
  put(1, 3);
  Json more = withImage("example.test/db:2");
  more["managementPolicy"] = "Paused";
  put(1, 3, more);
  EXPECT_EQ(condition("Paused"), "True/Paused");
  cluster.drain("db-0-1");
  settle();
  EXPECT_THAT(pods(), SizeIs(2));
  EXPECT_EQ(condition("Ready"), "False/Paused");
  put(1, 3, withImage("example.test/db:2"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupLife, HibernationStopsAllPodsAndKeepsTheClaims) {
  Json more = withClaims();
  more["persistentVolumeClaimRetentionPolicy"] = {{"whenScaled", "Delete"}};
  put(1, 3, more);
  cluster.setRole("db-0-2", "leader");
  settle();
  takeRemovals();
  more["runPolicy"] = "Hibernated";
  put(1, 3, more);
  EXPECT_THAT(pods(), IsEmpty());
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-0", "db-0-1", "db-0-2"));
  EXPECT_THAT(claims(), SizeIs(3));
  EXPECT_EQ(condition("Hibernated"), "True/Hibernated");
  EXPECT_EQ(condition("Ready"), "False/Hibernated");
  EXPECT_EQ(condition("Available"), "False/Hibernated");
  EXPECT_EQ(minAvailable(), 0);
  more["runPolicy"] = "Running";
  put(1, 3, more);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  // Neither hibernating nor waking is reported as a loss of quorum.
  EXPECT_THAT(events.lines, Not(Contains(HasSubstr("QuorumLost"))));
}

TEST_F(GroupLife, PortsRemovedFromTheSpecAreRemovedFromTheHeadlessService) {
  put(1, 3, {{"services", {{"ports", {{{"name", "sql"}, {"port", 5432}}}}}}});
  const auto spec = [&] { return (*cluster.find(Resource::kServices, "db-0-peers"))["spec"]; };
  EXPECT_EQ(spec()["ports"][0]["port"], 5432);
  put(1, 3);
  EXPECT_FALSE(spec().contains("ports"));
}

// The group is deleted with `kubectl delete --cascade=orphan` and then created again.
TEST_F(GroupLife, AdoptsTheOrphansOfAnEarlierGroupWithTheSameName) {
  const Json more = {
      {"services",
       {{"client", {{"policy", "Create"}}}, {"ports", {{{"name", "sql"}, {"port", 5432}}}}}}};
  put(1, 3, more);
  const auto before = pods();
  const std::string uid = uidOf("db-0-1");
  cluster.orphanAll("db");
  takeRemovals();
  cluster.putGroup("db", groupSpec(1, 3, more));
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(uidOf("db-0-1"), uid);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(condition("BudgetsSynced"), "True/Synced");
  const Json group = (*cluster.find(Resource::kGroups, "db"))["metadata"]["uid"];
  for (const auto& [key, object] : cluster.objects()) {
    if (key.first == Resource::kGroups || key.first == Resource::kClaims) continue;
    EXPECT_EQ(object["metadata"]["ownerReferences"][0]["uid"], group) << key.second;
  }
  const Json& service = *cluster.find(Resource::kServices, "db-0-peers");
  EXPECT_EQ(service["spec"]["selector"]["stowage.dev/group-uid"], group);
  const Json& budget = *cluster.find(Resource::kBudgets, "db-0");
  EXPECT_EQ(budget["spec"]["selector"]["matchLabels"]["stowage.dev/group-uid"], group);
}

TEST_F(GroupLife, ABudgetOfTheSameNameWithoutAnOwnerIsReported) {
  asAnotherClient([&] {
    cluster.create({Resource::kBudgets, "ns", "db-0"},
                   R"({"metadata":{"namespace":"ns","name":"db-0"},
                       "spec":{"minAvailable":1,"selector":{"matchLabels":{"app":"other"}}}})",
                   statefulgroup::DryRun::kNo);
  });
  put(1, 3);
  EXPECT_EQ(condition("BudgetsSynced"), "False/Conflict");
  EXPECT_THAT(status()["conditions"].dump(),
              HasSubstr("PodDisruptionBudget db-0 already exists and has no owner"));
}

// The group has been deleted, but the caches still show it without a deletionTimestamp.
TEST_F(GroupLife, AGroupThatIsBeingDeletedAdoptsNothing) {
  put(1, 3);
  cluster.orphanAll("db");
  cluster.putGroup("db", groupSpec(1, 3));
  pass();
  view.sync(cluster);
  cluster.deleteGroup("db");  // the caches do not show this deletion
  restart();
  for (int i = 0; i < 3; ++i) passOnOldCaches();
  for (const auto& [key, object] : cluster.objects())
    EXPECT_FALSE(object["metadata"].contains("ownerReferences")) << key.second;
}

TEST_F(GroupLife, ObjectsThatNoGroupCreatedAreNotAdopted) {
  put(1, 3);
  cluster.orphanAll("db");
  asAnotherClient([&] {
    cluster.patch({Resource::kServices, "ns", "db-0-peers"}, "",
                  R"({"metadata":{"labels":{"app.kubernetes.io/managed-by":"me"}}})");
  });
  cluster.putGroup("db", groupSpec(1, 3));
  for (int i = 0; i < 10; ++i) pass();
  EXPECT_FALSE(
      (*cluster.find(Resource::kServices, "db-0-peers"))["metadata"].contains("ownerReferences"));
  EXPECT_THAT(status()["conditions"].dump(),
              HasSubstr("Service db-0-peers already exists and has no owner"));
  // The members serve, but without their Service they may not find each other.
  EXPECT_EQ(condition("Degraded"), "True/NameConflict");
  EXPECT_THAT(events.lines, Contains(HasSubstr("NameConflict")));
}

// The caches still show a hibernation that the user has already reverted.
TEST_F(GroupLife, OldCachesDoNotStopAGroup) {
  put(1, 3);
  takeRemovals();
  const auto before = pods();
  cluster.putGroup("db", groupSpec(1, 3, {{"runPolicy", "Hibernated"}}));
  view.sync(cluster);
  cluster.putGroup("db", groupSpec(1, 3));
  passOnOldCaches();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  settle();
  EXPECT_EQ(pods(), before);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupLife, ClaimsOfFormerMembersAreDeletedWithWhenScaledDelete) {
  Json more = withClaims();
  more["persistentVolumeClaimRetentionPolicy"] = {{"whenScaled", "Delete"}};
  put(1, 5, more);
  put(1, 3, more);
  EXPECT_THAT(claims(), ElementsAre("data-db-0-0", "data-db-0-1", "data-db-0-2"));
}

// The caches do not show yet that the group was scaled out again.
TEST_F(GroupLife, OldCachesDoNotDeleteClaimsThatAreWantedAgain) {
  Json more = withClaims();
  more["persistentVolumeClaimRetentionPolicy"] = {{"whenScaled", "Delete"}};
  put(1, 5, more);
  cluster.putGroup("db", groupSpec(1, 3, more));
  for (int i = 0; i < 40 && cluster.names(Resource::kPods).size() > 3; ++i) {
    pass();
    kubelet();
  }
  ASSERT_THAT(pods(), SizeIs(3));
  ASSERT_THAT(claims(), SizeIs(5));
  view.sync(cluster);
  cluster.putGroup("db", groupSpec(1, 5, more));
  restart();  // the new operator does not know the earlier writes
  passOnOldCaches();
  EXPECT_THAT(claims(), SizeIs(5));
  EXPECT_THAT(checker.violations(), IsEmpty());
}

TEST_F(GroupLife, ADeletedGroupStopsItsLeaderLastAndLeavesNoObjects) {
  put(1, 3);
  cluster.setRole("db-0-0", "leader");
  settle();
  takeRemovals();
  cluster.deleteGroup("db");
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1", "db-0-2", "db-0-0"));
  EXPECT_THAT(cluster.objects(), IsEmpty());
}

TEST_F(GroupLife, RemovedShardsAreDeletedAtOnce) {
  put(3, 3);
  put(1, 3, {{"shardScaleInPolicy", "Allow"}});
  EXPECT_THAT(pods(), SizeIs(3));
  EXPECT_THAT(cluster.names(Resource::kBudgets), ElementsAre("db-0"));
  EXPECT_THAT(cluster.names(Resource::kServices), ElementsAre("db-0-peers"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupLife, ObjectsOfOtherOwnersAreNotChanged) {
  const Json foreign = {
      {"metadata",
       {{"ownerReferences",
         {{{"kind", "StatefulSet"}, {"name", "x"}, {"uid", "other"}, {"controller", true}}}},
        {"labels", {{"stowage.dev/group", "db"}}}}},
      {"spec", {{"containers", {{{"name", "c"}, {"image", "i"}}}}}}};
  asAnotherClient([&] {
    cluster.create({Resource::kPods, "ns", "db-0-1"}, foreign.dump(), statefulgroup::DryRun::kNo);
  });
  put(1, 3);
  EXPECT_THAT(pods(), SizeIs(3));
  EXPECT_EQ(status()["totalReplicas"], 2);
  EXPECT_THAT(reason(), HasSubstr("StatefulSet/x"));
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
}

// A pod without the group's labels is in no cache. It must not block the creation of the members
// with higher ordinals.
TEST_F(GroupLife, APodOfAnotherOwnerDelaysOnlyTheMemberOfItsName) {
  const Json stranger = {{"metadata", Json::object()},
                         {"spec", {{"containers", {{{"name", "c"}, {"image", "i"}}}}}}};
  asAnotherClient([&] {
    cluster.create({Resource::kPods, "ns", "db-0-1"}, stranger.dump(), statefulgroup::DryRun::kNo);
  });
  put(1, 3);
  EXPECT_EQ(status()["totalReplicas"], 2);
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
  EXPECT_THAT(reason(), HasSubstr("has no owner"));
}

// If the pod were recreated first, the PodDisruptionBudget would count the new pod as evicted for
// two minutes. No other pod could be evicted during that time.
TEST_F(GroupLife, AnEvictedPodIsRecreatedAfterItsBudgetHasSeenTheEviction) {
  cluster.remembers_evictions = true;
  put(1, 3);
  cluster.drain("db-0-1");
  cluster.finish("db-0-1");
  const controlloop::ReconcileResult outcome = pass();
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-2"));
  EXPECT_THAT(reason(), HasSubstr("eviction of pod db-0-1"));
  EXPECT_EQ(outcome.kind, controlloop::ReconcileResult::Kind::kRequeueAfter);
  EXPECT_LE(outcome.requeue_after, std::chrono::seconds(5));
  cluster.countHealthy();
  pass();
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-1", "db-0-2"));
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupLife, AnEvictedPodIsRecreatedAfterAFewSecondsInAnyCase) {
  cluster.remembers_evictions = true;
  put(1, 3);
  cluster.drain("db-0-1");
  cluster.finish("db-0-1");
  pass();
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-2"));
  clock.advance(std::chrono::seconds(5));
  pass();
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-1", "db-0-2"));
}

// An eviction updates the budget, and the budget cache may lag behind the pod cache.
TEST_F(GroupLife, AReconcileWaitsForTheBudgetThatAnEvictionChanged) {
  cluster.remembers_evictions = true;
  put(1, 3);
  Json spec = groupSpec(1, 3, withImage("example.test/db:2"));
  cluster.putGroup("db", spec);
  for (int i = 0; i < 10 && !cluster.isTerminating("db-0-2"); ++i) pass();
  ASSERT_TRUE(cluster.isTerminating("db-0-2"));
  const auto budget = SimulatedCluster::Key{Resource::kBudgets, "db-0"};
  SimulatedCluster::Objects old = cluster.objects();
  old.at(budget)["status"].erase("disruptedPods");
  old.at(budget)["metadata"]["resourceVersion"] = "1";
  old.erase({Resource::kPods, "db-0-2"});
  cluster.finish("db-0-2");
  view.show(old);
  passOnOldCaches();
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-1"));
}

// If another client evicts the pod, the operator's caches may show the pod's deletion before they
// show the change of the PodDisruptionBudget.
TEST_F(GroupLife, APodEvictedByAnotherClientIsNotRecreatedBeforeTheBudgetHasSeenIt) {
  cluster.remembers_evictions = true;
  // With this consensus type, the operator does not need to update the budget. An update would make
  // the disruption controller recompute the budget's status.
  put(1, 3, {{"consensus", {{"type", "PrimaryReplica"}}}});
  const SimulatedCluster::Objects before = cluster.objects();
  cluster.drain("db-0-1");
  cluster.finish("db-0-1");
  SimulatedCluster::Objects shown = before;
  shown.erase({Resource::kPods, "db-0-1"});
  view.show(shown);
  passOnOldCaches();
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-2"));
  cluster.countHealthy();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupLife, ADrainedMemberIsRecreatedAndTheBudgetProtectsTheOthers) {
  put(1, 3);
  cluster.drain("db-0-1");
  cluster.drain("db-0-0");  // the budget refuses this eviction
  EXPECT_TRUE(cluster.isTerminating("db-0-1"));
  EXPECT_FALSE(cluster.isTerminating("db-0-0"));
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

}  // namespace
}  // namespace stowage::testing
