// Tests members whose pods were deleted before they left the consensus of their shard, and members
// that cannot join it.
#include <gmock/gmock.h>

#include "testing/statefulgroup/simulated_objects.h"
#include "unit/statefulgroup/reconcile/hooks_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::HookAnswer;
using statefulgroup::HookRequest;
using statefulgroup::HookVerb;
using statefulgroup::Resource;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::SizeIs;

class LeavingMembers : public MemberHooksTest {
 protected:
  std::string markOf(const std::string& claim) {
    return textAt(*cluster.find(Resource::kClaims, claim),
                  "/metadata/annotations/stowage.dev~1quarantined");
  }
  void drainWhoIsToLeave(const Json& more) {
    put(1, 5, more);
    hooks.asked.clear();
    cluster.drain("db-0-4");
    refuseLeaving(true);
    put(1, 3, more);
    EXPECT_THAT(claims(), SizeIs(5));
    refuseLeaving(false);
    settle();
    EXPECT_THAT(hooks.asked, Contains("leave db-0-4"));
    EXPECT_THAT(pods(), SizeIs(3));
  }
  void refuseLeaving(bool refuse) {
    hooks.answer = [refuse](const HookRequest& request) -> HookAnswer {
      if (request.verb != HookVerb::kLeave || !refuse) return {};
      return {HookAnswer::Kind::kRefused, "not now"};
    };
  }
};

// The consensus still has five voters, but only three have pods. Disrupting one more would break
// the quorum.
TEST_F(LeavingMembers, AMemberScaledInDuringHibernationIsRemovedByAPeer) {
  put(1, 5, members());
  put(1, 5, members({{"runPolicy", "Hibernated"}}));
  ASSERT_THAT(pods(), SizeIs(0));
  put(1, 3, members({{"runPolicy", "Hibernated"}}));
  hooks.asked.clear();
  refuseLeaving(true);
  put(1, 3, members());
  EXPECT_THAT(pods(), SizeIs(3));
  EXPECT_THAT(reason(), HasSubstr("leave of db-0-4: not now"));
  EXPECT_GE(minAvailable(), 3);
  takeRemovals();
  Json next = members();
  next.update(withImage("example.test/db:2"));
  put(1, 3, next);
  EXPECT_THAT(takeRemovals(), SizeIs(0));
  refuseLeaving(false);
  settle();
  EXPECT_THAT(hooks.asked, Contains("leave db-0-3"));
  EXPECT_EQ(minAvailable(), 2);
  EXPECT_THAT(takeRemovals(), SizeIs(3));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  // A restarted operator does not call leave again.
  hooks.asked.clear();
  restart();
  settle();
  EXPECT_THAT(hooks.asked, Not(Contains("leave db-0-3")));
}

TEST_F(LeavingMembers, ADrainedMemberIsRemovedFromTheConsensus) {
  drainWhoIsToLeave(members());
  EXPECT_THAT(claims(), SizeIs(5));
}

TEST_F(LeavingMembers, AClaimIsDeletedOnlyAfterItsMemberHasLeft) {
  drainWhoIsToLeave(
      members({{"persistentVolumeClaimRetentionPolicy", {{"whenScaled", "Delete"}}}}));
  EXPECT_THAT(claims(), SizeIs(3));
}

TEST_F(LeavingMembers, DisablingMembershipHooksUnblocksAGroupWithLeavingMembers) {
  put(1, 3, members());
  refuseLeaving(true);
  put(1, 1, members());
  const Json alone = withClaims({{"disruption", {{"singleReplica", "Allow"}}}});
  cluster.drain("db-0-2");
  put(1, 3, alone);
  EXPECT_THAT(pods(), SizeIs(3));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// The operator crashed after it had marked the claim as leaving, but before it recorded on the pod
// that the member is leaving. The spec still includes the member, so the mark must be removed.
TEST_F(LeavingMembers, ALeavingMarkIsRemovedFromTheClaimOfAMemberThatTheSpecKeeps) {
  put(1, 5, members());
  asAnotherClient([&] {
    cluster.patch(
        {Resource::kClaims, "ns", "data-db-0-4"}, "",
        R"({"metadata":{"annotations":{"stowage.dev/quarantined":"leaving u1/ScaleIn/1"}}})");
  });
  settle();
  EXPECT_EQ(markOf("data-db-0-4"), "");
  cluster.end("db-0-4", "Failed");
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// db-0-1 has a leftover ScaleIn annotation. It was chosen to leave first because it was
// unavailable, but it recovered before it was removed.
TEST_F(LeavingMembers, AnObsoleteOperationDelaysNoOtherMember) {
  put(1, 3);
  asAnotherClient([&] {
    const std::string record =
        R"({"id":"u1/ScaleIn/1","kind":"ScaleIn","revision":"","start":"2026-01-01T00:00:00Z"})";
    const Json patch = {{"metadata", {{"annotations", {{"stowage.dev/operation", record}}}}}};
    cluster.patch({Resource::kPods, "ns", "db-0-1"}, "", patch.dump());
  });
  put(1, 1);
  EXPECT_THAT(pods(), ElementsAre("db-0-0"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// One voter of three is not a quorum and cannot remove the other two. The operator therefore
// recreates their pods so that they can leave.
TEST_F(LeavingMembers, AMemberNeededForTheQuorumIsRecreatedToLeave) {
  const Json one = members({{"disruption", {{"singleReplica", "Allow"}}}});
  put(1, 3, members());
  put(1, 3, members({{"runPolicy", "Hibernated"}}));
  hooks.asked.clear();
  put(1, 1, one);
  EXPECT_THAT(pods(), ElementsAre("db-0-0"));
  EXPECT_THAT(hooks.asked, Contains("leave db-0-2"));
  EXPECT_THAT(hooks.asked, Contains("leave db-0-1"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// The pending pod may need the node that a leaving member occupies.
TEST_F(LeavingMembers, ALeavingMemberFreesItsNodeForAPendingOne) {
  put(1, 5);
  unschedulable = {"db-0-1"};
  cluster.end("db-0-1", "Failed");
  settle();
  put(1, 3);
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-1", "db-0-2")) << reason();
}

TEST_F(LeavingMembers, AMemberThatIsAddedBackJoinsWithANewVolumeWithWhenScaledDelete) {
  const Json more = members({{"persistentVolumeClaimRetentionPolicy", {{"whenScaled", "Delete"}}}});
  put(1, 3, more);
  const std::string before = uidOfClaim("data-db-0-2");
  asAnotherClient([&] {
    cluster.patch({Resource::kClaims, "ns", "data-db-0-2"}, "",
                  R"({"metadata":{"annotations":{"stowage.dev/quarantined":"u1"}}})");
    cluster.remove({Resource::kPods, "ns", "db-0-2"}, {});
    cluster.finish("db-0-2");
  });
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_NE(uidOfClaim("data-db-0-2"), before);
}

// The update adds the agent and the hooks at once. The old pods have no agent that could answer.
TEST_F(LeavingMembers, HooksCanBeEnabledTogetherWithTheirAgents) {
  put(1, 3);
  hooks.answer = [this](const HookRequest& request) -> HookAnswer {
    const Json* pod = cluster.find(Resource::kPods, request.agent.meta.name.str());
    const bool agent = pod != nullptr && (*pod)["spec"]["containers"][0]["image"] == "with-agent";
    return agent ? HookAnswer{} : HookAnswer{HookAnswer::Kind::kFailed, "connection refused"};
  };
  Json next = hook(hook(withImage("with-agent"), "membership", "HTTP"), "healthGates", "HTTP");
  put(1, 3, next);
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
  EXPECT_THAT(hooks.asked, Contains("join db-0-0"));
}

// Five of the six voters must be available. Two are unavailable, but the scale-in removes exactly
// those two.
TEST_F(LeavingMembers, UnavailableMembersLeaveAlthoughTheShardIsBelowItsMinimum) {
  const Json more = {{"consensus", {{"type", "PrimaryReplica"}, {"memberParity", "Any"}}}};
  put(1, 6, hook(more, "membership", "HTTP"));
  cluster.end("db-0-4", "Failed");
  cluster.end("db-0-5", "Failed");
  put(1, 4, hook(more, "membership", "HTTP"));
  EXPECT_THAT(pods(), SizeIs(4));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(LeavingMembers, AMemberThatNeverRanIsNotAskedToLeave) {
  const Json more = hook(members(), "healthGates", "HTTP");
  put(1, 3, more);
  unschedulable = {"db-0-3"};
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    if (request.agent.meta.name != "db-0-3") return {};
    return {HookAnswer::Kind::kFailed, "it has no address"};
  };
  put(1, 5, more);
  put(1, 3, more);
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-1", "db-0-2"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(LeavingMembers, AMemberThatCannotJoinDoesNotDelayRecreatedOnes) {
  put(1, 3, members());
  unschedulable = {"db-0-3"};
  put(1, 5, members());
  EXPECT_THAT(pods(), Not(Contains("db-0-4")));
  cluster.end("db-0-1", "Failed");
  settle();
  EXPECT_TRUE(cluster.isReady("db-0-1"));
  EXPECT_THAT(pods(), Not(Contains("db-0-4")));
}

TEST_F(LeavingMembers, AMemberThatHasLeftDoesNotCountTowardsTheQuorumWhileItsPodEnds) {
  put(1, 3, members());
  hanging = {"db-0-1"};
  put(1, 1, members());
  ASSERT_TRUE(cluster.isTerminating("db-0-1"));
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
  EXPECT_THAT(events.lines, Not(Contains(HasSubstr("QuorumLost"))));
}

TEST_F(LeavingMembers, AMemberThatIsDeletedBeforeItHasLeftStillCountsTowardsTheQuorum) {
  put(1, 3, members());
  hanging = {"db-0-1"};
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    if (request.subject.meta.name.view() != "db-0-1") return {};
    return {HookAnswer::Kind::kWorking, "leaving"};
  };
  put(1, 1, members());
  asAnotherClient([&] { cluster.remove({Resource::kPods, "ns", "db-0-1"}, {}); });
  settle();
  EXPECT_EQ(condition("Available"), "False/QuorumLost");
}

}  // namespace
}  // namespace stowage::testing
