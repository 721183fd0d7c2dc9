// Tests the parts of the status that autoscalers, kubectl wait, GitOps tools and alerts read.
#include <gmock/gmock.h>

#include "testing/statefulgroup/group_harness.h"

namespace stowage::testing {
namespace {

using statefulgroup::Resource;
using std::chrono::seconds;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

class StatusForTools : public GroupTest {};

// A HorizontalPodAutoscaler computes spec.replicas from the number of selected pods. spec.replicas
// is per shard, so the selector must match only one shard.
TEST_F(StatusForTools, TheSelectorMatchesAsManyPodsAsSpecReplicas) {
  put(1, 3);
  EXPECT_THAT(status()["selector"], Not(HasSubstr("stowage.dev/shard")));
  put(2, 3);
  EXPECT_THAT(status()["selector"], HasSubstr(",stowage.dev/shard=0"));
}

TEST_F(StatusForTools, AnAllowedDisruptionOfTheOnlyReplicaReportsNotServing) {
  put(1, 1, {{"disruption", {{"singleReplica", "Allow"}}}});
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
  unready = {"db-0-0"};
  settle();
  EXPECT_EQ(condition("Available"), "False/NotServing");
  unready.clear();
  settle();
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
}

TEST_F(StatusForTools, APausedGroupWithANewTemplateIsNotReady) {
  put(1, 3);
  put(1, 3, {{"managementPolicy", "Paused"}});
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  Json next = withImage("example.test/db:2");
  next["managementPolicy"] = "Paused";
  put(1, 3, next);
  EXPECT_EQ(condition("Ready"), "False/Paused");
  next["managementPolicy"] = "Managed";
  put(1, 3, next);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(StatusForTools, AStatusIsWrittenOnceAlthoughAnOlderDefinitionDropsFields) {
  cluster.unknown_status_fields = {"servedRevisions"};
  put(1, 3);
  const int writes = cluster.writes();
  for (int i = 0; i < 3; ++i) pass();
  EXPECT_EQ(cluster.writes(), writes);
  unready = {"db-0-1"};
  settle();
  EXPECT_EQ(status()["readyReplicas"], 2);
  // A restarted operator does not know which fields were dropped, so it may write once more.
  restart();
  pass();
  const int later = cluster.writes();
  pass();
  EXPECT_EQ(cluster.writes(), later);
}

// A canary may run for days, and `kubectl wait` must not block until the partition is removed.
TEST_F(StatusForTools, AGroupWithAPartitionIsReadyWhenEachMemberHasItsRevision) {
  put(1, 3);
  Json next = withImage("example.test/db:2");
  next["updateStrategy"]["rollingUpdate"]["partition"] = 2;
  put(1, 3, next);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(status()["updatedReplicas"], 1);
  EXPECT_NE(status()["currentRevision"], status()["updateRevision"]);
  put(1, 3, {{"updateStrategy", {{"type", "OnDelete"}}}});
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(StatusForTools, AfterARollbackNoReplicaCountsAsUpdated) {
  put(1, 3);
  bad_images = {"example.test/db:bad"};
  Json next = withImage("example.test/db:bad");
  next["updateStrategy"]["rollingUpdate"]["onFailure"] = "Rollback";
  put(1, 3, next);
  clock.advance(seconds(601));
  settle();
  clock.advance(seconds(61));
  settle();
  EXPECT_EQ(condition("Ready"), "False/RolledBack");
  EXPECT_EQ(status()["updatedReplicas"], 0);
  EXPECT_EQ(status()["availableReplicas"], 3);
}

// The old pod was deleted, and the quota rejects the new one. This counts as a failed rollout.
TEST_F(StatusForTools, ARolloutThatCannotCreateItsPodsHalts) {
  put(1, 3);
  cluster.trial = statefulgroup::Answer();
  cluster.admission = [](const Json& pod) -> std::string {
    return pod["spec"]["containers"][0]["image"] == "example.test/db:2" ? "exceeded quota" : "";
  };
  Json next = withImage("example.test/db:2");
  put(1, 3, next);
  EXPECT_EQ(condition("Ready"), "False/Progressing");
  clock.advance(seconds(601));
  settle();
  EXPECT_EQ(condition("Progressing"), "False/ProgressDeadlineExceeded");
  next["updateStrategy"]["rollingUpdate"]["onFailure"] = "Rollback";
  put(1, 3, next);
  EXPECT_EQ(condition("Ready"), "False/RolledBack");
  EXPECT_EQ(status()["availableReplicas"], 3);
}

TEST_F(StatusForTools, ARejectedShardOverrideIsFoundBeforeTheRolloutStarts) {
  put(3, 3);
  takeRemovals();
  cluster.admission = [](const Json& pod) -> std::string {
    return pod["spec"].value("priorityClassName", "") == "missing" ? "no PriorityClass" : "";
  };
  put(3, 3,
      {{"shardOverrides", Json::array({{{"shards", "1-2"}, {"priorityClassName", "missing"}}})}});
  EXPECT_EQ(condition("TemplateValid"), "False/Rejected");
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

}  // namespace
}  // namespace stowage::testing
