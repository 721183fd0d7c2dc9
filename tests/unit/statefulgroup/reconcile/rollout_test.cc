// Tests updates of a group: their order, partitions, in-place updates, stuck rollouts and
// rollbacks. Every write is checked against the invariants.
#include <gmock/gmock.h>

#include "testing/statefulgroup/group_harness.h"

namespace stowage::testing {
namespace {

using statefulgroup::Resource;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class GroupRollout : public GroupTest {};

TEST_F(GroupRollout, UpdatesOneMemberAfterAnotherAndTheLeaderLast) {
  putWithRoles({"follower", "follower", "leader"});
  takeRemovals();
  put(1, 3, withImage("example.test/db:2"));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1", "db-0-0", "db-0-2"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(status()["updateRevision"], revisionOf("db-0-0"));
  EXPECT_EQ(status()["currentRevision"], status()["updateRevision"]);
}

TEST_F(GroupRollout, ChangesThatConcernNoPodRestartNone) {
  put(1, 3, withClaims());
  takeRemovals();
  Json more = withClaims({{"updateStrategy", {{"type", "OnDelete"}}}, {"minReadySeconds", 1}});
  put(1, 3, more);
  put(2, 3, more);
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(cluster.names(Resource::kRevisions), SizeIs(1));
}

TEST_F(GroupRollout, MetadataIsUpdatedInPlace) {
  put(2, 3);
  takeRemovals();
  const std::string uid = uidOf("db-1-2");
  Json more = withImage("example.test/db:1", "InPlaceIfPossible");
  more["template"]["metadata"]["labels"]["tier"] = "gold";
  put(2, 3, more);
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(uidOf("db-1-2"), uid);
  EXPECT_EQ(status()["updateRevision"], revisionOf("db-1-2"));
  EXPECT_EQ((*cluster.find(Resource::kPods, "db-1-2"))["metadata"]["labels"]["tier"], "gold");
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_THAT(cluster.names(Resource::kRevisions), SizeIs(2));
  // With podUpdatePolicy Recreate, a metadata change recreates the pods.
  Json anew = {{"template", {{"metadata", {{"labels", {{"tier", "tin"}}}}}}}};
  anew["updateStrategy"] = {{"rollingUpdate", {{"podUpdatePolicy", "Recreate"}}}};
  put(2, 3, anew);
  EXPECT_THAT(takeRemovals(), SizeIs(6));
}

TEST_F(GroupRollout, WithInPlaceOnlyAnUpdateThatNeedsANewPodWaits) {
  put(1, 3);
  takeRemovals();
  Json more = withImage("example.test/db:1", "InPlaceOnly");
  more["template"]["spec"]["containers"][0]["command"] = {"sleep"};
  put(1, 3, more);
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(reason(), HasSubstr("InPlaceOnly"));
}

// The patch has the uid of the observed pod as a precondition.
TEST_F(GroupRollout, APodThatWasRecreatedMeanwhileIsNotPatched) {
  put(1, 3);
  Json more = withImage("example.test/db:1", "InPlaceIfPossible");
  more["template"]["metadata"]["labels"]["a"] = "b";
  cluster.putGroup("db", groupSpec(1, 3, more));
  pass();  // creates the revision
  view.sync(cluster);
  asAnotherClient([&] {
    const Json stranger = {{"metadata", Json::object()},
                           {"spec", {{"containers", {{{"name", "c"}, {"image", "i"}}}}}}};
    for (const char* pod : {"db-0-0", "db-0-1", "db-0-2"}) {
      cluster.remove({Resource::kPods, "ns", pod}, {});
      cluster.finish(pod);
      cluster.create({Resource::kPods, "ns", pod}, stranger.dump(), statefulgroup::DryRun::kNo);
    }
  });
  restart();
  passOnOldCaches();
  for (const char* pod : {"db-0-0", "db-0-1", "db-0-2"})
    EXPECT_FALSE((*cluster.find(Resource::kPods, pod))["metadata"].contains("labels")) << pod;
}

// Unlike a StatefulSet (kubernetes#67250), a group continues a stuck rollout once its template is
// fixed.
TEST_F(GroupRollout, AFixedTemplateEndsAStuckRollout) {
  put(1, 3);
  const std::string good = revisionOf("db-0-0");
  bad_images.insert("example.test/db:bad");
  put(1, 3, withImage("example.test/db:bad"));
  EXPECT_NE(revisionOf("db-0-2"), good);
  EXPECT_EQ(revisionOf("db-0-1"), good);
  EXPECT_EQ(revisionOf("db-0-0"), good);
  EXPECT_EQ(condition("Ready"), "False/Progressing");
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
  // Reverting the template renumbers the old revision instead of creating a new one.
  put(1, 3);
  EXPECT_EQ(revisionOf("db-0-2"), good);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_THAT(cluster.names(Resource::kRevisions), SizeIs(2));
}

TEST_F(GroupRollout, AFixedTemplateStartsAShardThatNeverStarted) {
  unschedulable_images.insert("example.test/db:1");
  put(1, 3);
  EXPECT_EQ(condition("Ready"), "False/Progressing");
  put(1, 3, withImage("example.test/db:2"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  // All pods run but none becomes ready, so they must be replaced one at a time.
  bad_images.insert("example.test/db:3");
  cluster.end("db-0-0", "Failed");
  cluster.end("db-0-1", "Failed");
  cluster.end("db-0-2", "Failed");
  put(1, 3, withImage("example.test/db:3"));
  EXPECT_EQ(condition("Available"), "False/QuorumLost");
  put(1, 3, withImage("example.test/db:2"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupRollout, PartitionsHoldMembersAtTheirRevision) {
  put(2, 3);
  const std::string old = revisionOf("db-0-0");
  Json more = withImage("example.test/db:2");
  more["updateStrategy"] = {{"rollingUpdate", {{"partition", 2}}}};
  put(2, 3, more);
  EXPECT_EQ(revisionOf("db-0-0"), old);
  EXPECT_EQ(revisionOf("db-1-1"), old);
  EXPECT_NE(revisionOf("db-0-2"), old);
  EXPECT_NE(revisionOf("db-1-2"), old);
  EXPECT_EQ(status()["currentRevision"], old);
  // A partitioned member is recreated at its old revision.
  cluster.end("db-0-0", "Failed");
  settle();
  EXPECT_EQ(revisionOf("db-0-0"), old);
}

TEST_F(GroupRollout, AShardPartitionUpdatesOnlyTheShardsAtOrAboveIt) {
  put(3, 3);
  const std::string old = revisionOf("db-0-0");
  Json more = withImage("example.test/db:2");
  more["updateStrategy"] = {{"rollingUpdate", {{"shardPartition", 2}}}};
  put(3, 3, more);
  EXPECT_EQ(revisionOf("db-0-0"), old);
  EXPECT_EQ(revisionOf("db-1-2"), old);
  EXPECT_NE(revisionOf("db-2-0"), old);
}

TEST_F(GroupRollout, OnDeleteUpdatesOnlyDeletedPods) {
  put(1, 3);
  const std::string old = revisionOf("db-0-0");
  takeRemovals();
  Json more = withImage("example.test/db:2");
  more["updateStrategy"] = {{"type", "OnDelete"}};
  put(1, 3, more);
  EXPECT_THAT(takeRemovals(), IsEmpty());
  cluster.drain("db-0-1");
  settle();
  EXPECT_EQ(revisionOf("db-0-0"), old);
  EXPECT_NE(revisionOf("db-0-1"), old);
}

TEST_F(GroupRollout, AStuckRolloutDoesNotReachTheNextShard) {
  put(2, 3);
  const std::string old = revisionOf("db-1-0");
  unready = {"db-0-2"};
  bad_images.insert("example.test/db:2");
  put(2, 3, withImage("example.test/db:2"));
  clock.advance(std::chrono::seconds(601));
  settle();
  EXPECT_EQ(condition("Progressing"), "False/ProgressDeadlineExceeded");
  EXPECT_EQ(condition("Ready"), "False/ProgressDeadlineExceeded");
  EXPECT_EQ(revisionOf("db-1-0"), old);
  EXPECT_EQ(revisionOf("db-1-2"), old);
}

TEST_F(GroupRollout, AFailedRolloutIsRolledBackWithOnFailureRollback) {
  put(2, 3);
  const std::string good = revisionOf("db-0-0");
  bad_images.insert("example.test/db:2");
  Json more = withImage("example.test/db:2");
  more["updateStrategy"] = {{"rollingUpdate", {{"onFailure", "Rollback"}}}};
  put(2, 3, more);
  const std::string bad = status()["updateRevision"];
  EXPECT_EQ(revisionOf("db-0-2"), bad);
  clock.advance(std::chrono::seconds(601));
  settle();
  for (const std::string& pod : pods()) EXPECT_EQ(revisionOf(pod), good) << pod;
  EXPECT_EQ(condition("Progressing"), "False/RolledBack");
  EXPECT_EQ(condition("Ready"), "False/RolledBack");
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
  EXPECT_EQ(status()["updateRevision"], bad);
  // The group stays rolled back until its template changes, even if the operator restarts.
  const int writes = cluster.writes();
  restart();
  settle();
  EXPECT_EQ(cluster.writes(), writes);
  // Scaling, pausing and hibernating do not change the template, so they do not end the rollback.
  more["replicas"] = 5;
  put(2, 5, more);
  for (const char* field : {"managementPolicy", "runPolicy"}) {
    Json resting = more;
    resting[field] = field == std::string("runPolicy") ? "Hibernated" : "Paused";
    put(2, 5, resting);
    put(2, 5, more);
    EXPECT_THAT(pods(), SizeIs(10));
    for (const std::string& pod : pods()) EXPECT_EQ(revisionOf(pod), good) << field << " " << pod;
    EXPECT_EQ(condition("Progressing"), "False/RolledBack");
  }
  put(2, 3, withImage("example.test/db:3"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(status()["updateRevision"], revisionOf("db-1-0"));
}

// A failure from before the rollout is no evidence that the new revision is bad.
TEST_F(GroupRollout, AMemberUnavailableBeforeTheRolloutDelaysItsOwnShardOnly) {
  Json more = {{"updateStrategy", {{"rollingUpdate", {{"onFailure", "Rollback"}}}}}};
  put(3, 3, more);
  unschedulable = {"db-0-1"};
  cluster.end("db-0-1", "Failed");
  settle();
  clock.advance(std::chrono::seconds(601));
  settle();
  EXPECT_NE(condition("Progressing"), "False/ProgressDeadlineExceeded");
  clock.advance(std::chrono::seconds(60));
  more.merge_patch(withImage("example.test/db:2"));
  put(3, 3, more);
  clock.advance(std::chrono::seconds(601));
  settle();
  const std::string next = status()["updateRevision"];
  for (const char* pod : {"db-1-0", "db-1-1", "db-1-2", "db-2-0", "db-2-1", "db-2-2"})
    EXPECT_EQ(revisionOf(pod), next) << pod;
  EXPECT_NE(revisionOf("db-0-0"), next);
  unschedulable.clear();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(revisionOf("db-0-0"), next);
}

// If this rollout never completed, a later failed update would roll all members back to the
// revision before it.
TEST_F(GroupRollout, AMemberUnavailableBeforeTheRolloutDoesNotKeepItFromCompleting) {
  Json more = {{"disruption", {{"singleReplica", "Allow"}}}};
  put(3, 1, more);
  const std::string first = status()["currentRevision"];
  unschedulable = {"db-0-0"};
  cluster.end("db-0-0", "Failed");
  settle();
  clock.advance(std::chrono::seconds(60));
  more.merge_patch(withImage("example.test/db:2"));
  put(3, 1, more);
  const std::string next = status()["updateRevision"];
  for (const char* pod : {"db-1-0", "db-2-0"}) ASSERT_EQ(revisionOf(pod), next) << pod;
  EXPECT_EQ(status()["currentRevision"], first);
  clock.advance(std::chrono::seconds(601));
  settle();
  EXPECT_EQ(status()["currentRevision"], next);
}

// The fixed template must reach the unready pod (kubernetes#67250). The operator normally keeps the
// only pod that knows the newest term, but here no other member could become the leader with older
// data.
TEST_F(GroupRollout, AnOnlyUnreadyMemberIsUpdatedAlthoughItReportsATerm) {
  Json more = {{"disruption", {{"singleReplica", "Allow"}}}};
  put(1, 1, more);
  bad_images.insert("example.test/db:bad");
  Json bad = withImage("example.test/db:bad");
  bad.update(more);
  put(1, 1, bad);
  cluster.setRole("db-0-0", "leader", 7);
  settle();
  EXPECT_EQ(condition("Ready"), "False/Progressing");
  put(1, 1, more);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// The other members may lack the data that was written in the newest term.
TEST_F(GroupRollout, TheOnlyMemberThatKnowsTheNewestTermIsNotReplaced) {
  put(1, 3, {{"recovery", {{"memberReadyTimeoutSeconds", 300}}}});
  for (const char* pod : {"db-0-1", "db-0-2"}) cluster.setRole(pod, "follower", 7);
  cluster.setRole("db-0-0", "leader", 8);
  settle();
  takeRemovals();
  unready = {"db-0-0"};
  cluster.setReady("db-0-0", false);
  settle();
  clock.advance(std::chrono::hours(1));
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(status().dump(), HasSubstr("db-0-0 is not ready, and only it knows term 8"));
  cluster.setRole("db-0-1", "leader", 9);
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-0"));
}

// `kubectl stowage replace` sets this annotation.
TEST_F(GroupRollout, ARequestedReplacementWaitsUntilTheShardCanSpareTheMember) {
  Json more = {{"updateStrategy", {{"type", "OnDelete"}}}};
  put(1, 3, more);
  takeRemovals();
  const auto ask = [&](const char* pod) {
    asAnotherClient([&] {
      cluster.patch({Resource::kPods, "ns", pod}, "",
                    R"({"metadata":{"annotations":{"stowage.dev/replace":"please"}}})");
    });
  };
  unready = {"db-0-0"};
  kubelet();
  ask("db-0-1");
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  // The unready member may be replaced at once. When it is ready, the other replacement can follow.
  ask("db-0-0");
  unready.clear();
  pass();
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-0", "db-0-1"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  const int writes = cluster.writes();
  settle();
  EXPECT_EQ(cluster.writes(), writes);
}

TEST_F(GroupRollout, TheOnlyReplicaIsUpdatedOnlyWithSingleReplicaAllow) {
  put(1, 1);
  const std::string old = revisionOf("db-0-0");
  put(1, 1, withImage("example.test/db:2"));
  EXPECT_EQ(revisionOf("db-0-0"), old);
  EXPECT_THAT(condition("Progressing"), "False/WaitingForBudget");
  Json more = withImage("example.test/db:2");
  more["disruption"] = {{"singleReplica", "Allow"}};
  put(1, 1, more);
  EXPECT_NE(revisionOf("db-0-0"), old);
}
}  // namespace
}  // namespace stowage::testing
