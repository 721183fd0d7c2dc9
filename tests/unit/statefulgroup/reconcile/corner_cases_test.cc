// Tests groups in situations in which StatefulSets have had bugs. The cases come from Kubernetes
// (pkg/controller/statefulset, test/e2e/apps/statefulset.go). Other files cover these cases:
//   a pod that Succeeded is replaced            GroupLife.EndedPodsAreReplaced
//   a deleted pod below a partition             GroupRollout.PartitionsHoldMembersAtTheirRevision
//   back to an older revision                   ChooseRevision.KeepsTheNewestAndBumpsAnOlderOne
//   two revisions with the same hash            ChooseRevision.TakesAnotherNameWhenItsNameIsTaken
//   pods of other owners                        GroupLife.ObjectsOfOtherOwnersAreNotChanged
//   claims that are wanted again                GroupLife.OldCachesDoNotDeleteClaimsThatAre...
//   the API fails in the middle                 CrashTest
//   an update that changes nothing              GroupRollout.ChangesThatConcernNoPodRestartNone
//   long names                                  Names.FitWhereTheyAreUsed
// Selectors of groups cannot overlap, because each group selects pods by its own uid.
#include <gmock/gmock.h>

#include "testing/statefulgroup/group_harness.h"

namespace stowage::testing {
namespace {

using statefulgroup::Resource;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class CornerCases : public GroupHarness, public ::testing::Test {
 protected:
  Json spec(int replicas, const Json& more = Json::object()) {
    return groupSpec(1, replicas, more);
  }
  // Patches an object as another client.
  void edit(Resource resource, const std::string& name, const Json& patch) {
    asAnotherClient(
        [&] { EXPECT_TRUE(cluster.patch({resource, "ns", name}, "", patch.dump()).ok()); });
  }
};

TEST_F(CornerCases, ChangingTheStartOrdinalAndRevertingItRenumbersThePods) {
  put(spec(3));
  put(spec(3, {{"ordinals", {{"start", 2}}}}));
  EXPECT_THAT(pods(), ElementsAre("db-0-2", "db-0-3", "db-0-4"));
  put(spec(3));
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-1", "db-0-2"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(CornerCases, APartitionAboveReplicasUpdatesNoMember) {
  put(spec(3));
  takeRemovals();
  Json more = withImage("example.test/db:2");
  more["updateStrategy"]["rollingUpdate"]["partition"] = 7;
  put(spec(3, more));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  more["updateStrategy"]["rollingUpdate"]["partition"] = 0;
  put(spec(3, more));
  EXPECT_THAT(takeRemovals(), SizeIs(3));
}

TEST_F(CornerCases, AnUpdateWaitsForATerminatingPodAndThenUsesTheNewestRevision) {
  put(spec(3));
  edit(Resource::kPods, "db-0-2", {{"metadata", {{"finalizers", {"example.test/hold"}}}}});
  cluster.putGroup("db", spec(3, withImage("example.test/db:2")));
  for (int i = 0; i < 20 && !cluster.isTerminating("db-0-2"); ++i) pass();
  ASSERT_TRUE(cluster.isTerminating("db-0-2"));
  // No other member is disrupted, and the update continues.
  cluster.putGroup("db", spec(3, withImage("example.test/db:3")));
  for (int i = 0; i < 5; ++i) pass();
  EXPECT_THAT(pods(), SizeIs(3));
  settle();
  const Json* pod = cluster.find(Resource::kPods, "db-0-2");
  ASSERT_NE(pod, nullptr);
  EXPECT_EQ((*pod)["spec"]["containers"][0]["image"], "example.test/db:3");
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(CornerCases, WithoutReplicasAnUpdateCompletesAtOnce) {
  put(spec(0));
  put(spec(0, withImage("example.test/db:2")));
  EXPECT_THAT(pods(), IsEmpty());
  EXPECT_EQ(status()["currentRevision"], status()["updateRevision"]);
  put(spec(3, withImage("example.test/db:2")));
  takeRemovals();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

TEST_F(CornerCases, ADeletedGroupCreatesNothing) {
  put(spec(3));
  cluster.drain("db-0-1");
  cluster.finish("db-0-1");
  cluster.deleteGroup("db");
  int made = 0;
  const auto judge = cluster.on_write;
  cluster.on_write = [&](const std::string& verb, const SimulatedCluster::Key& object,
                         const Json& body, const SimulatedCluster& before) {
    made += verb == "create" ? 1 : 0;
    judge(verb, object, body, before);
  };
  settle();
  EXPECT_EQ(made, 0);
  EXPECT_THAT(cluster.objects(), IsEmpty());
}

TEST_F(CornerCases, APodWithoutItsLabelsIsFoundAgain) {
  put(spec(3));
  const std::string uid = uidOf("db-0-1");
  edit(Resource::kPods, "db-0-1",
       {{"metadata",
         {{"labels", {{"stowage.dev/group", nullptr}, {"stowage.dev/group-uid", nullptr}}}}}});
  settle();
  EXPECT_EQ(uidOf("db-0-1"), uid);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// The pod no longer matches the watch, so the caches never show the operator's last write to it.
TEST_F(CornerCases, APodThatLosesItsLabelsRightAfterAWriteDelaysNothing) {
  put(spec(3));
  cluster.putGroup("db", spec(5));
  pass();  // annotates the pods with the new replica count
  edit(Resource::kPods, "db-0-1", {{"metadata", {{"labels", {{"stowage.dev/group", nullptr}}}}}});
  pass();
  clock.advance(std::chrono::seconds(11));
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(status()["replicas"], 5);
}

TEST_F(CornerCases, ATerminatingClaimIsWaitedForAndAMissingOneIsCreated) {
  put(spec(3, withClaims()));
  edit(Resource::kClaims, "data-db-0-1", {{"metadata", {{"finalizers", {"example.test/hold"}}}}});
  asAnotherClient([&] {
    cluster.remove({Resource::kClaims, "ns", "data-db-0-1"}, {});
    cluster.remove({Resource::kClaims, "ns", "data-db-0-2"}, {});
    cluster.remove({Resource::kPods, "ns", "db-0-1"}, {});
  });
  cluster.end("db-0-2", "Failed");
  settle();
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-2"));
  EXPECT_THAT(claims(), SizeIs(3));
}

TEST_F(CornerCases, MinReadySecondsDelayUpdatesAndRemovals) {
  put(spec(5, {{"minReadySeconds", 30}}));
  clock.advance(std::chrono::seconds(31));
  settle();
  takeRemovals();
  // Each updated member delays the next one by minReadySeconds.
  Json more = withImage("example.test/db:2");
  more["minReadySeconds"] = 30;
  put(spec(5, more));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-4"));
  for (const char* next : {"db-0-3", "db-0-2", "db-0-1", "db-0-0"}) {
    clock.advance(std::chrono::seconds(31));
    settle();
    EXPECT_THAT(takeRemovals(), ElementsAre(next));
  }
  // Scaling in also waits until the remaining members have been ready for minReadySeconds.
  put(spec(3, more));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  clock.advance(std::chrono::seconds(31));
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-4", "db-0-3"));
}

TEST_F(CornerCases, AStatusConflictIsRetried) {
  put(spec(3));
  cluster.putGroup("db", spec(5));
  passOnOldCaches();
  EXPECT_NE(status()["observedGeneration"],
            (*cluster.find(Resource::kGroups, "db"))["metadata"]["generation"]);
  settle();
  EXPECT_EQ(status()["observedGeneration"],
            (*cluster.find(Resource::kGroups, "db"))["metadata"]["generation"]);
  EXPECT_EQ(status()["replicas"], 5);
}

TEST_F(CornerCases, WithOrderedReadyAFailedMemberIsRecreatedBeforeItsSuccessors) {
  unready = {"db-0-1"};
  put(spec(3, {{"startup", {{"policy", "OrderedReady"}}}}));
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-1"));
  cluster.end("db-0-0", "Failed");
  unready.clear();
  settle();
  EXPECT_THAT(pods(), SizeIs(3));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(CornerCases, WithParallelAllMembersAreCreatedAlthoughOneIsUnready) {
  put(spec(3));
  unready = {"db-0-1"};
  kubelet();
  put(spec(7));
  EXPECT_THAT(pods(), SizeIs(7));
}

// A restore resets resourceVersions. For a long time, no object reaches the resourceVersion of the
// operator's last write, so the operator must not wait for the caches to show it.
TEST_F(CornerCases, GroupsAreReconciledAfterEtcdWasRestoredFromABackup) {
  put(1, 3);
  const SimulatedCluster::Objects backup = cluster.objects();
  const std::int64_t version = cluster.version();
  for (const char* image : {"example.test/db:2", "example.test/db:3"}) put(1, 3, withImage(image));
  cluster.putGroup("db", groupSpec(1, 3, withImage("example.test/db:4")));
  pass();
  pass();
  asAnotherClient([&] { cluster.restore(backup, version); });
  pass();
  clock.advance(std::chrono::seconds(10));
  put(1, 3, withImage("example.test/db:5"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  const Json& pod = *cluster.find(Resource::kPods, "db-0-0");
  EXPECT_EQ(pod["spec"]["containers"][0]["image"], "example.test/db:5");
}

// Pod creation keeps failing, but the reconcile must still be requeued in time for the unready
// member's memberReadyTimeoutSeconds.
TEST_F(CornerCases, AFailureDoesNotDelayAnEarlierRequeue) {
  put(1, 5, {{"recovery", {{"memberReadyTimeoutSeconds", 20}}}});
  cluster.no_pods = statefulgroup::Answer();
  cluster.no_pods->code = base::Code::kUnavailable;
  cluster.end("db-0-2", "Failed");
  unready = {"db-0-1"};
  settle();
  const controlloop::ReconcileResult outcome = pass();
  EXPECT_EQ(outcome.kind, controlloop::ReconcileResult::Kind::kError);
  EXPECT_GE(outcome.requeue_after, std::chrono::seconds(5));
  EXPECT_LE(outcome.requeue_after, std::chrono::seconds(20));
}

TEST_F(CornerCases, AFailedReconcileIsRetriedAfterAPause) {
  put(1, 3, withImage("example.test/db:1"));
  put(1, 3, withImage("example.test/db:2"));
  cluster.no_revisions = statefulgroup::Answer();
  cluster.no_revisions->code = base::Code::kUnavailable;
  cluster.putGroup("db", groupSpec(1, 3, withImage("example.test/db:1")));
  const controlloop::ReconcileResult outcome = pass();
  EXPECT_EQ(outcome.kind, controlloop::ReconcileResult::Kind::kError);
  EXPECT_THAT(outcome.error, ::testing::StartsWith("renumbering revision"));
  // This step asks for an immediate requeue, which must not override the control loop's backoff.
  EXPECT_GE(outcome.requeue_after, std::chrono::seconds(5));
  cluster.no_revisions.reset();
  clock.advance(outcome.requeue_after);
  settle();
  const Json& pod = *cluster.find(Resource::kPods, "db-0-0");
  EXPECT_EQ(pod["spec"]["containers"][0]["image"], "example.test/db:1");
}

}  // namespace
}  // namespace stowage::testing
