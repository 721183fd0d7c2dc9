// Tests which revision a member gets when it fails during a rollout (plan/recreate_revision.h).
#include <gmock/gmock.h>

#include <string>

#include "base/text.h"
#include "unit/statefulgroup/reconcile/rollouts_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::Resource;
using std::chrono::minutes;
using std::chrono::seconds;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class RecreateRevision : public InRollouts {};

TEST_F(RecreateRevision, AFailedCanaryKeepsTheLastGoodRevision) {
  const Json held = {{"shardPartition", 1}};
  put(2, 3);
  clock.advance(minutes(5));
  put(2, 3, withRollout("example.test/db:2", held));
  const std::string good = revisionOf("db-1-1");
  clock.advance(minutes(5));
  bad_images = {"example.test/db:bad"};
  put(2, 3, withRollout("example.test/db:bad", held));
  clock.advance(minutes(5));
  cluster.end("db-1-1", "Failed");
  settle();
  EXPECT_EQ(revisionOf("db-1-1"), good);
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
}

TEST_F(RecreateRevision, AFailedMemberOfAnotherShardKeepsItsRevisionDuringAStuckRollout) {
  put(2, 3);
  const std::string good = revisionOf("db-1-0");
  clock.advance(minutes(5));
  bad_images = {"example.test/db:bad"};
  put(2, 3, withImage("example.test/db:bad"));
  clock.advance(seconds(601));
  settle();
  cluster.end("db-1-0", "Failed");
  cluster.end("db-1-1", "Failed");
  settle();
  EXPECT_EQ(revisionOf("db-1-0"), good);
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
  put(2, 3, withImage("example.test/db:3"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// All members are unavailable during the hibernation, but none has failed.
TEST_F(RecreateRevision, HibernationDoesNotFailARollout) {
  put(1, 3);
  clock.advance(minutes(5));
  const Json more = withRollout("example.test/db:2", {{"partition", 2}, {"onFailure", "Rollback"}});
  put(1, 3, more);
  const std::string canary = revisionOf("db-0-2");
  Json resting = more;
  resting["runPolicy"] = "Hibernated";
  put(1, 3, resting);
  clock.advance(seconds(601));
  put(1, 3, more);
  EXPECT_EQ(revisionOf("db-0-2"), canary);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(RecreateRevision, APendingMemberAtItsOldRevisionReportsHowToUpdateIt) {
  put(1, 3);
  clock.advance(minutes(5));
  bad_images = {"example.test/db:2"};  // this image is not ready without a quorum
  put(1, 3, withImage("example.test/db:2"));
  clock.advance(minutes(1));
  unschedulable_images = {"example.test/db:1"};  // the old image's nodes are gone
  cluster.end("db-0-0", "Failed");
  cluster.end("db-0-1", "Failed");
  settle();
  EXPECT_THAT(reason(), HasSubstr("change the template again"));
  clock.advance(minutes(1));
  Json next = withImage("example.test/db:2");
  next["template"]["metadata"]["annotations"]["again"] = "1";
  put(1, 3, next);
  EXPECT_EQ(status()["updateRevision"], revisionOf("db-0-0"));
  EXPECT_EQ(status()["updateRevision"], revisionOf("db-0-1"));
}

TEST_F(RecreateRevision, WithOnDeleteARecreatedMemberGetsTheNewRevision) {
  put(1, 3);
  clock.advance(minutes(5));
  Json next = withImage("example.test/db:2");
  next["updateStrategy"] = {{"type", "OnDelete"}};
  put(1, 3, next);
  unready = {"db-0-2"};
  cluster.end("db-0-2", "Failed");
  settle();
  clock.advance(minutes(1));
  cluster.end("db-0-1", "Failed");
  settle();
  EXPECT_EQ(status()["updateRevision"], revisionOf("db-0-1"));
}

// A member whose pod was deleted for an update gets the new revision, even while members of other
// shards are unavailable.
TEST_F(RecreateRevision, AMemberThatIsBeingUpdatedGetsTheNewRevision) {
  put(2, 3);
  loseForGood("db-0-1");
  takeRemovals();
  cluster.putGroup("db", groupSpec(2, 3, withImage("example.test/db:2")));
  goOnSlowly();
  for (const char* pod : {"db-1-0", "db-1-1", "db-1-2"})
    EXPECT_EQ(status()["updateRevision"], revisionOf(pod)) << pod;
}

TEST_F(RecreateRevision, TheLastMemberIsUpdatedAlthoughTheOthersNeedItToBeReady) {
  put(1, 3);
  cluster.putGroup("db", groupSpec(1, 3, withImage("example.test/db:2")));
  goOnSlowly([this] {
    unready.clear();
    if (!cluster.serves("db-0-0")) unready = {"db-0-1", "db-0-2"};
  });
  for (const char* pod : {"db-0-0", "db-0-1", "db-0-2"})
    EXPECT_EQ(status()["updateRevision"], revisionOf(pod)) << pod;
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// After a node reboot, the pod is Pending again while its init containers run. No reconcile saw the
// pod during the reboot.
TEST_F(RecreateRevision, APodWhoseNodeWasRestartedIsNotReplaced) {
  put(1, 3);
  const std::string good = revisionOf("db-0-1");
  clock.advance(minutes(5));
  bad_images = {"example.test/db:bad"};
  put(1, 3, withImage("example.test/db:bad"));
  clock.advance(minutes(5));
  takeRemovals();
  const Json ready = {{"type", "Ready"},
                      {"status", "False"},
                      {"lastTransitionTime", base::formatTime(clock.wallNow())}};
  asAnotherClient([&] {
    cluster.patch(
        {Resource::kPods, "ns", "db-0-1"}, "status",
        Json{{"status", {{"phase", "Pending"}, {"conditions", Json::array({ready})}}}}.dump());
  });
  pass();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  settle();
  EXPECT_EQ(revisionOf("db-0-1"), good);
}

TEST_F(RecreateRevision, MembersKeepTheirRevisionsAcrossAHibernationDuringARollout) {
  put(2, 3);
  clock.advance(minutes(5));
  bad_images = {"example.test/db:bad"};
  const Json bad = withImage("example.test/db:bad");
  put(2, 3, bad);
  clock.advance(seconds(601));
  settle();
  rest(2, bad);
  clock.advance(std::chrono::hours(8));
  put(2, 3, bad);
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
  put(2, 3, withImage("example.test/db:3"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// The test withdraws the canary by raising the partition above its ordinal.
TEST_F(RecreateRevision, AWithdrawnCanaryReturnsToTheLastGoodRevision) {
  put(1, 3);
  const std::string good = revisionOf("db-0-2");
  clock.advance(minutes(5));
  put(1, 3, withRollout("example.test/db:2", {{"partition", 2}}));
  clock.advance(minutes(5));
  bad_images = {"example.test/db:2"};
  settle();
  clock.advance(minutes(2));
  unschedulable = {"db-0-0"};
  cluster.end("db-0-0", "Failed");
  settle();
  put(1, 3, withRollout("example.test/db:2", {{"partition", 3}}));
  EXPECT_EQ(revisionOf("db-0-2"), good);
}

TEST_F(RecreateRevision, AWithdrawnCanaryReturnsToItsLastGoodRevisionDespiteTheHistoryLimit) {
  const auto canary = [](const char* image, int partition) {
    Json spec = withRollout(image, {{"partition", partition}});
    spec["revisionHistoryLimit"] = 0;
    return spec;
  };
  put(1, 3);
  clock.advance(minutes(5));
  put(1, 3, canary("example.test/db:2", 2));
  const std::string good = revisionOf("db-0-2");
  clock.advance(minutes(5));
  bad_images = {"example.test/db:bad"};
  put(1, 3, canary("example.test/db:bad", 2));
  clock.advance(minutes(2));
  put(1, 3, canary("example.test/db:bad", 3));
  EXPECT_EQ(revisionOf("db-0-2"), good);
}

// One failed member blocks the update of its own shard, but the other shards are updated.
TEST_F(RecreateRevision, ACanaryDoesNotChangeTheRevisionsOfOtherShards) {
  put(3, 3);
  loseForGood("db-0-1");
  put(3, 3, withImage("example.test/db:2"));
  const std::string second = revisionOf("db-1-0");
  EXPECT_EQ(status()["updateRevision"], second);
  put(3, 3, withRollout("example.test/db:3", {{"shardPartition", 2}}));
  EXPECT_EQ(revisionOf("db-1-0"), second);
  EXPECT_EQ(status()["updateRevision"], revisionOf("db-2-0"));
}

// New members wait for the member that is being updated, and do not get the bad revision.
TEST_F(RecreateRevision, NewMembersGetTheLastGoodRevisionDuringAStuckUpdate) {
  put(1, 3);
  const std::string good = revisionOf("db-0-0");
  clock.advance(minutes(5));
  bad_images = {"example.test/db:bad"};
  put(1, 3, withImage("example.test/db:bad"));
  clock.advance(minutes(1));
  settle();
  put(1, 5, withImage("example.test/db:bad"));
  EXPECT_EQ(pods().size(), 3);
  clock.advance(seconds(601));
  settle();
  EXPECT_EQ(revisionOf("db-0-3"), good);
  EXPECT_EQ(revisionOf("db-0-4"), good);
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
  put(1, 5, withImage("example.test/db:3"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(RecreateRevision, NewMembersWithExistingClaimsGetTheLastGoodRevisionDuringAStuckUpdate) {
  put(1, 3, withClaims());
  const std::string good = revisionOf("db-0-1");
  clock.advance(minutes(5));
  bad_images = {"example.test/db:bad"};
  const Json bad = withClaims(withImage("example.test/db:bad"));
  put(1, 3, bad);
  clock.advance(seconds(601));
  settle();
  cluster.no_pods = statefulgroup::Answer();
  cluster.no_pods->code = base::Code::kForbidden;
  cluster.putGroup("db", groupSpec(1, 5, bad));
  for (int i = 0; i < 3; ++i) pass();
  cluster.no_pods.reset();
  settle();
  EXPECT_EQ(revisionOf("db-0-3"), good);
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
}

TEST_F(RecreateRevision, APartitionedMemberIsRecreatedAtItsCanaryRevision) {
  put(3, 3);
  clock.advance(minutes(5));
  put(3, 3, withRollout("example.test/db:2", {{"shardPartition", 1}}));
  const std::string second = revisionOf("db-1-0");
  clock.advance(minutes(5));
  put(3, 3, withRollout("example.test/db:3", {{"shardPartition", 2}}));
  clock.advance(minutes(5));
  unschedulable = {"db-1-0"};
  cluster.end("db-1-0", "Failed");
  settle();
  unschedulable.clear();
  settle();
  EXPECT_EQ(revisionOf("db-1-0"), second);
}

// The status lists at most 64 unavailable members.
TEST_F(RecreateRevision, MembersThatTheStatusDoesNotListKeepTheLastGoodRevisionAcrossAHibernation) {
  put(25, 3);
  const std::string good = revisionOf("db-24-0");
  clock.advance(minutes(5));
  bad_images = {"example.test/db:bad"};
  const Json bad = withImage("example.test/db:bad");
  put(25, 3, bad);
  clock.advance(seconds(601));
  settle();
  rest(25, bad);
  clock.advance(std::chrono::hours(8));
  put(25, 3, bad);
  EXPECT_EQ(revisionOf("db-24-0"), good);
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
}

TEST_F(RecreateRevision, ACanaryDoesNotBecomeCurrentWhileAPartitionedMemberIsUnavailable) {
  const Json one = {{"disruption", {{"singleReplica", "Allow"}}}};
  put(3, 1, one);
  const std::string old = revisionOf("db-0-0");
  unschedulable = {"db-0-0"};
  cluster.end("db-0-0", "Failed");
  settle();
  clock.advance(minutes(5));
  Json canary = withRollout("example.test/db:2", {{"shardPartition", 1}});
  canary.update(one);
  put(3, 1, canary);
  clock.advance(seconds(601));
  settle();
  EXPECT_EQ(revisionOf("db-0-0"), old);
  EXPECT_EQ(status()["currentRevision"], old);
}

TEST_F(RecreateRevision, ACanaryThatTheStatusDoesNotListKeepsItsRevisionAcrossAHibernation) {
  put(25, 3);
  clock.advance(minutes(5));
  const Json canary = withRollout("example.test/db:2", {{"shardPartition", 20}});
  put(25, 3, canary);
  const std::string second = revisionOf("db-24-0");
  clock.advance(minutes(5));
  rest(25, canary);
  put(25, 3, canary);
  EXPECT_EQ(revisionOf("db-24-0"), second);
}

TEST_F(RecreateRevision, PartitionedMembersOfALargeGroupKeepTheirCanaryRevisionAcrossAHibernation) {
  put(30, 3);
  clock.advance(minutes(5));
  put(30, 3,
      withRollout("example.test/db:2", {{"shardPartition", 2}, {"maxUnavailableShards", 30}}));
  const std::string second = revisionOf("db-28-0");
  clock.advance(minutes(5));
  const Json canary = withRollout("example.test/db:3", {{"shardPartition", 29}});
  put(30, 3, canary);
  ASSERT_EQ(revisionOf("db-28-0"), second);
  rest(30, canary);
  EXPECT_GT(status()["unhealthyReplicasOmitted"], 0);
  put(30, 3, canary);
  EXPECT_EQ(revisionOf("db-28-0"), second);
  EXPECT_EQ(revisionOf("db-2-2"), second);
}

// The group has 67 shards of one member, and shardPartition excludes shard 0 from updates. The
// other 66 members become unavailable, but the status can list only 64.
class InManyShards : public RecreateRevision {
 protected:
  void update(const char* image) {
    clock.advance(minutes(2));
    Json spec = withRollout(image, {{"maxUnavailableShards", 67}, {"shardPartition", 1}});
    spec["disruption"] = {{"singleReplica", "Allow"}};
    cluster.putGroup("db", groupSpec(67, 1, spec));
  }
  void expectQuickFix() {
    ASSERT_EQ(status()["unhealthyReplicasOmitted"], 2);
    takeRemovals();
    update("example.test/db:3");
    for (int i = 0; i < 20; ++i) {
      pass();
      kubelet();
      clock.advance(seconds(1));
    }
    EXPECT_EQ(status()["updateRevision"], revisionOf("db-1-0"));
    EXPECT_EQ(status()["updateRevision"], revisionOf("db-66-0"));
  }
};

TEST_F(InManyShards, NoMemberIsRecreatedForABadUpdateOnceItIsFixed) {
  update("example.test/db:1");
  settle();
  bad_images = {"example.test/db:2"};
  update("example.test/db:2");
  settle();
  expectQuickFix();
  EXPECT_EQ(takeRemovals().size(), 66);
}

TEST_F(InManyShards, NoMemberIsRecreatedAtARevisionThatHasStoppedServing) {
  update("example.test/db:1");
  settle();
  update("example.test/db:2");
  settle();
  bad_images = {"example.test/db:2"};
  settle();
  expectQuickFix();
}

// An older operator wrote no servedRevisions, and an older CustomResourceDefinition drops them.
TEST_F(RecreateRevision, TakesOverGroupsOfAnEarlierOperatorWithoutARestart) {
  put(3, 3);
  clock.advance(minutes(5));
  const Json canary = withRollout("example.test/db:2", {{"shardPartition", 1}, {"partition", 1}});
  put(3, 3, canary);
  unready = {"db-0-0", "db-2-2"};
  settle();
  SimulatedCluster::Objects objects = cluster.objects();
  Json& status_before = objects[{Resource::kGroups, "db"}]["status"];
  const Json served = status_before["servedRevisions"];
  ASSERT_EQ(served.size(), 2);
  status_before.erase("servedRevisions");
  for (Json& shard : status_before["shards"]) shard.erase("rule");
  cluster.restore(std::move(objects), cluster.version());
  takeRemovals();
  takeChanges();
  restart();
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(takeChanges(), IsEmpty());
  unready.clear();
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(status()["servedRevisions"], served);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(RecreateRevision, NewMembersWaitForTheMemberThatIsBeingUpdated) {
  put(1, 3, hook({}, "membership", "HTTP"));
  clock.advance(minutes(5));
  bad_images = {"example.test/db:2"};  // the image is only slow to become ready
  const Json next = hook(withImage("example.test/db:2"), "membership", "HTTP");
  put(1, 3, next);
  put(1, 5, next);
  EXPECT_THAT(reason(), HasSubstr("is new"));
  bad_images.clear();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(RecreateRevision, AMemberThatNeverServedLeavesAWithdrawnRevision) {
  const Json limit = {{"recovery", {{"memberReadyTimeoutSeconds", 300}}}};
  put(2, 3, limit);
  const std::string good = revisionOf("db-0-2");
  clock.advance(minutes(5));
  bad_images = {"example.test/db:bad"};
  Json bad = withImage("example.test/db:bad");
  bad.update(limit);
  put(2, 3, bad);
  clock.advance(minutes(1));
  Json next = withRollout("example.test/db:3", {{"shardPartition", 1}});
  next.update(limit);
  put(2, 3, next);
  for (int i = 0; i < 10; ++i) {
    clock.advance(seconds(301));
    settle();
  }
  EXPECT_EQ(revisionOf("db-0-2"), good);
  EXPECT_EQ(status()["updateRevision"], revisionOf("db-1-0"));
}

TEST_F(RecreateRevision, WithOnDeleteNewMembersGetTheNewRevision) {
  put(1, 3);
  clock.advance(minutes(5));
  Json next = withImage("example.test/db:2");
  next["updateStrategy"] = {{"type", "OnDelete"}};
  put(1, 3, next);
  unready = {"db-0-2"};
  cluster.end("db-0-2", "Failed");
  settle();
  put(1, 5, next);
  unready.clear();
  settle();
  EXPECT_EQ(status()["updateRevision"], revisionOf("db-0-3"));
}

}  // namespace
}  // namespace stowage::testing
