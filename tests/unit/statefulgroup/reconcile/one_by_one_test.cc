// A rollout updates members one by one, even while other members fail. Failures that the rollout
// did not cause neither halt it nor roll it back.
#include <gmock/gmock.h>

#include <string>

#include "unit/statefulgroup/reconcile/rollouts_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::HookAnswer;
using statefulgroup::HookRequest;
using statefulgroup::Resource;
using std::chrono::minutes;
using std::chrono::seconds;
using ::testing::IsEmpty;

class OneByOne : public InRollouts {
 protected:
  void expectToGoBackInAnOutage(const char* image) {
    const Json back = {{"onFailure", "Rollback"}};
    put(1, 3, withRollout("example.test/db:1", back));
    clock.advance(minutes(5));
    unready = {"db-0-0", "db-0-1", "db-0-2"};
    settle();
    clock.advance(minutes(2));
    put(1, 3, withRollout(image, back));
    unready.clear();
    clock.advance(seconds(601));
    settle();
    EXPECT_EQ(condition("Progressing"), "False/RolledBack");
    EXPECT_EQ(condition("Available"), "True/QuorumHeld");
  }
};

TEST_F(OneByOne, TwoMembersThatFailAtOnceAreNotRecreatedAtABadRevision) {
  put(2, 3);
  clock.advance(minutes(5));
  bad_images = {"example.test/db:bad"};
  put(2, 3, withImage("example.test/db:bad"));
  clock.advance(minutes(1));
  cluster.end("db-1-0", "Failed");
  cluster.end("db-1-1", "Failed");
  settle();
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
}

TEST_F(OneByOne, AShardPartitionAppliesEvenIfTheGroupWasNeverFullyAvailable) {
  unschedulable = {"db-0-1"};
  put(2, 3);
  clock.advance(seconds(661));
  settle();
  const std::string old = revisionOf("db-1-0");
  put(2, 3, withRollout("example.test/db:2", {{"shardPartition", 2}}));
  EXPECT_EQ(revisionOf("db-1-0"), old);
}

TEST_F(OneByOne, APartitionStillAppliesAfterTheGroupIsCreatedAgain) {
  put(1, 3);
  clock.advance(minutes(5));
  const Json canary = withRollout("example.test/db:2", {{"partition", 2}});
  put(1, 3, canary);
  cluster.orphanAll("db");
  takeRemovals();
  put(1, 3, canary);
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

TEST_F(OneByOne, AFailedMemberDoesNotKeepOtherShardsFromRollingBack) {
  put(3, 3);
  const std::string old = revisionOf("db-2-0");
  clock.advance(minutes(5));
  put(3, 3, withRollout("example.test/db:2", {{"shardPartition", 1}}));
  clock.advance(minutes(5));
  loseForGood("db-1-1");
  put(3, 3);
  clock.advance(seconds(601));
  settle();
  EXPECT_EQ(revisionOf("db-2-0"), old);
  EXPECT_EQ(revisionOf("db-2-2"), old);
}

TEST_F(OneByOne, APartitionedMemberIsRecreatedAtItsCanaryRevisionAfterTheDeadline) {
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
  clock.advance(seconds(601));
  settle();
  unschedulable.clear();
  settle();
  EXPECT_EQ(revisionOf("db-1-0"), second);
}

// The pod is deleted between two reconciles, so the operator never sees it terminate.
TEST_F(OneByOne, AMemberDeletedBetweenTwoReconcilesIsNotRecreatedAtABadRevision) {
  put(1, 3);
  const std::string good = revisionOf("db-0-1");
  clock.advance(minutes(5));
  bad_images = {"example.test/db:bad"};
  put(1, 3, withImage("example.test/db:bad"));
  clock.advance(minutes(1));
  asAnotherClient([&] {
    cluster.remove({Resource::kPods, "ns", "db-0-1"}, {});
    cluster.finish("db-0-1");
  });
  settle();
  EXPECT_EQ(revisionOf("db-0-1"), good);
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
}

TEST_F(OneByOne, ABadUpdateAfterAHibernationIsRolledBack) {
  put(1, 3);
  clock.advance(minutes(5));
  rest(1, Json::object());
  clock.advance(std::chrono::hours(8));
  bad_images = {"example.test/db:bad"};
  put(1, 3, withRollout("example.test/db:bad", {{"onFailure", "Rollback"}}));
  clock.advance(seconds(601));
  settle();
  EXPECT_EQ(condition("Progressing"), "False/RolledBack");
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
}

TEST_F(OneByOne, AnOutageOfTheOperatorDoesNotFailARollout) {
  put(1, 3);
  clock.advance(minutes(5));
  cluster.putGroup("db",
                   groupSpec(1, 3, withRollout("example.test/db:2", {{"onFailure", "Rollback"}})));
  for (int i = 0; i < 10 && !cluster.isTerminating("db-0-2"); ++i) pass();
  pass();
  cluster.finish("db-0-2");
  clock.advance(seconds(601));
  restart();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(condition("Progressing"), "False/Idle");
}

TEST_F(OneByOne, AMemberReplacedDuringAHaltedRolloutKeepsItsRevision) {
  put(2, 3);
  const std::string good = revisionOf("db-1-1");
  const std::string before = uidOf("db-1-1");
  clock.advance(minutes(5));
  bad_images = {"example.test/db:bad"};
  put(2, 3, withImage("example.test/db:bad"));
  clock.advance(seconds(601));
  settle();
  asAnotherClient([&] {
    cluster.patch({Resource::kPods, "ns", "db-1-1"}, "",
                  R"({"metadata":{"annotations":{"stowage.dev/replace":"please"}}})");
  });
  settle();
  EXPECT_NE(uidOf("db-1-1"), before);
  EXPECT_EQ(revisionOf("db-1-1"), good);
}

TEST_F(OneByOne, ARollbackInPlaceUpdatesOneShardAfterAnother) {
  const Json in_place = {{"podUpdatePolicy", "InPlaceIfPossible"}};
  put(3, 3, withRollout("example.test/db:1", in_place));
  const std::string old = revisionOf("db-1-2");
  clock.advance(minutes(5));
  Json canary = in_place;
  canary["shardPartition"] = 1;
  put(3, 3, withRollout("example.test/db:2", canary));
  const std::string second = revisionOf("db-2-2");
  ASSERT_NE(second, old);
  clock.advance(minutes(5));
  cluster.putGroup("db", groupSpec(3, 3, withRollout("example.test/db:1", in_place)));
  goOnSlowly([&] {
    if (revisionOf("db-1-2") == old) unready = {"db-1-2"};
  });
  EXPECT_EQ(revisionOf("db-2-2"), second);
}

TEST_F(OneByOne, ASecondBadTemplateIsRolledBack) {
  const Json more = {{"podUpdatePolicy", "InPlaceIfPossible"}, {"onFailure", "Rollback"}};
  put(1, 3, withRollout("example.test/db:1", more));
  clock.advance(minutes(5));
  bad_images = {"example.test/db:bad", "example.test/db:worse"};
  put(1, 3, withRollout("example.test/db:bad", more));
  clock.advance(minutes(2));
  put(1, 3, withRollout("example.test/db:worse", more));
  clock.advance(seconds(601));
  settle();
  EXPECT_EQ(condition("Progressing"), "False/RolledBack");
}

TEST_F(OneByOne, AFixedTemplateEndsAnOutageIfAutomaticRollbackIsEnabled) {
  const Json back = {{"onFailure", "Rollback"}};
  put(1, 3, withRollout("example.test/db:1", back));
  clock.advance(minutes(5));
  bad_images = {"example.test/db:1"};
  settle();
  clock.advance(seconds(601));
  settle();
  put(1, 3, withRollout("example.test/db:2", back));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(OneByOne, ABriefFailureDoesNotRollBackAnUpdate) {
  const Json back = {{"onFailure", "Rollback"}};
  put(1, 3, withRollout("example.test/db:1", back));
  loseForGood("db-0-1");
  put(1, 3, withRollout("example.test/db:2", back));
  clock.advance(seconds(601));
  settle();
  cluster.setReady("db-0-0", false);
  pass();
  settle();
  EXPECT_NE(condition("Progressing"), "False/RolledBack");
}

TEST_F(OneByOne, AGoodTemplateStartsAPartitionedGroupThatNeverStarted) {
  bad_images = {"example.test/db:bad"};
  put(1, 3, withRollout("example.test/db:bad", {{"partition", 2}}));
  put(1, 3, withRollout("example.test/db:2", {{"partition", 2}}));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(OneByOne, AMemberThatNeverBecameReadyAtARevisionIsRevertedAlthoughOthersDid) {
  put(3, 3);
  const std::string first = revisionOf("db-1-2");
  clock.advance(minutes(5));
  cluster.putGroup("db", groupSpec(3, 3, withImage("example.test/db:2")));
  const auto atSecond = [&] {
    unready.clear();
    if (revisionOf("db-1-2") != first) unready = {"db-1-2"};
  };
  goOnSlowly(atSecond);
  goOnSlowly(atSecond);
  ASSERT_NE(revisionOf("db-1-2"), first);
  cluster.putGroup("db",
                   groupSpec(3, 3, withRollout("example.test/db:3", {{"shardPartition", 2}})));
  clock.advance(seconds(601));
  goOnSlowly(atSecond);
  EXPECT_EQ(revisionOf("db-1-2"), first);
}

TEST_F(OneByOne, AGoodTemplateAfterTwoBadOnesIsRolledOut) {
  const Json more = {{"podUpdatePolicy", "InPlaceIfPossible"}, {"onFailure", "Rollback"}};
  put(1, 3, withRollout("example.test/db:1", more));
  clock.advance(minutes(5));
  bad_images = {"example.test/db:bad", "example.test/db:worse"};
  put(1, 3, withRollout("example.test/db:bad", more));
  clock.advance(minutes(8));
  put(1, 3, withRollout("example.test/db:worse", more));
  clock.advance(minutes(4));
  put(1, 3, withRollout("example.test/db:2", more));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(OneByOne, ABadUpdateDuringAnOutageIsRolledBack) {
  bad_images = {"example.test/db:bad"};
  expectToGoBackInAnOutage("example.test/db:bad");
}

TEST_F(OneByOne, TheOnlyMemberBelowThePartitionKeepsItsRevisionInARecreatedGroup) {
  put(1, 3);
  const std::string old = revisionOf("db-0-0");
  clock.advance(minutes(5));
  const Json canary = withRollout("example.test/db:2", {{"partition", 1}});
  put(1, 3, canary);
  cluster.orphanAll("db");
  put(1, 3, canary);
  clock.advance(minutes(1));
  cluster.end("db-0-0", "Failed");
  settle();
  EXPECT_EQ(revisionOf("db-0-0"), old);
}

TEST_F(OneByOne, AnOnlyReplicaIsRecreatedAtItsCanaryRevisionAfterTheDeadline) {
  const auto with = [](Json spec) {
    spec["disruption"]["singleReplica"] = "Allow";
    return spec;
  };
  put(4, 1, with(Json::object()));
  clock.advance(minutes(5));
  put(4, 1, with(withRollout("example.test/db:2", {{"shardPartition", 1}})));
  const std::string second = revisionOf("db-1-0");
  clock.advance(minutes(5));
  put(4, 1, with(withRollout("example.test/db:3", {{"shardPartition", 3}})));
  unschedulable = {"db-1-0"};
  cluster.end("db-1-0", "Failed");
  settle();
  clock.advance(seconds(601));
  settle();
  unschedulable.clear();
  settle();
  EXPECT_EQ(revisionOf("db-1-0"), second);
}

// The user adds a label that may end the outage, for example because a NetworkPolicy selects it.
TEST_F(OneByOne, ALabelThatMayEndAnOutageIsNotRolledBack) {
  Json spec = withRollout("example.test/db:1",
                          {{"podUpdatePolicy", "InPlaceIfPossible"}, {"onFailure", "Rollback"}});
  put(1, 3, spec);
  clock.advance(minutes(5));
  unready = {"db-0-0", "db-0-1", "db-0-2"};
  settle();
  clock.advance(minutes(20));
  spec["template"]["metadata"]["labels"]["net"] = "open";
  cluster.putGroup("db", groupSpec(1, 3, spec));
  for (int i = 0; i < 6; ++i) pass();  // before any readiness probe can react
  EXPECT_NE(condition("Progressing"), "False/RolledBack");
}

TEST_F(OneByOne, AMemberThatWasNeverScheduledDoesNotCauseARollback) {
  const Json back = {{"onFailure", "Rollback"}};
  put(1, 1, withRollout("example.test/db:1", back));
  unschedulable = {"db-0-1", "db-0-2"};
  put(1, 3, withRollout("example.test/db:1", back));
  clock.advance(minutes(5));
  put(1, 3, withRollout("example.test/db:2", back));
  clock.advance(seconds(601));
  settle();
  EXPECT_NE(condition("Progressing"), "False/RolledBack");
  unready = {"db-0-0"};  // the member is unready only briefly
  settle();
  EXPECT_NE(condition("Progressing"), "False/RolledBack");
  unready.clear();
  unschedulable.clear();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(OneByOne, AnUnschedulableUpdateDuringAnOutageIsRolledBack) {
  unschedulable_images = {"example.test/db:big"};
  expectToGoBackInAnOutage("example.test/db:big");
}

TEST_F(OneByOne, AMemberThatWasNeverCreatedDoesNotRollBackAGoodTemplate) {
  const Json back = {{"onFailure", "Rollback"}};
  put(1, 1, withRollout("example.test/db:1", back));
  cluster.admission = [](const Json& pod) {
    const std::string name = pod["metadata"].value("name", "");
    return name == "db-0-1" || name == "db-0-2" ? std::string("exceeded quota") : std::string();
  };
  put(1, 3, withRollout("example.test/db:1", back));
  clock.advance(minutes(5));
  put(1, 3, withRollout("example.test/db:2", back));
  clock.advance(seconds(601));
  settle();
  EXPECT_NE(condition("Progressing"), "False/RolledBack");
  cluster.admission = nullptr;
  clock.advance(seconds(31));
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(OneByOne, AnUpdateWithABrokenAgentIsRolledBack) {
  const auto with = [](Json spec) {
    spec["updateStrategy"]["rollingUpdate"].update(
        {{"onFailure", "Rollback"}, {"maxUnavailableShards", 2}});
    return hook(spec, "healthGates", "HTTP");
  };
  put(2, 3, with(withImage("example.test/db:1")));
  const std::string old = revisionOf("db-1-2");
  clock.advance(minutes(5));
  hooks.answer = [this](const HookRequest& request) -> HookAnswer {
    const Json& pod = *cluster.find(Resource::kPods, request.agent.meta.name.str());
    return pod["spec"]["containers"][0]["image"] == "example.test/db:bad"
               ? HookAnswer{HookAnswer::Kind::kFailed, "connection refused"}
               : HookAnswer{};
  };
  cluster.putGroup("db", groupSpec(2, 3, with(withImage("example.test/db:bad"))));
  const auto failing = [&] {
    unready.clear();
    if (revisionOf("db-0-2") != old) unready = {"db-0-2"};
  };
  goOnSlowly(failing);
  ASSERT_NE(revisionOf("db-1-2"), old);
  clock.advance(seconds(601));
  goOnSlowly(failing);
  clock.advance(seconds(301));
  goOnSlowly(failing);
  EXPECT_EQ(revisionOf("db-1-2"), old) << reason();
}

}  // namespace
}  // namespace stowage::testing
