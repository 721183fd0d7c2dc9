// Tests roles that only one member of a shard can have (cardinality One): which pod gets the role
// label, when a leader may be disrupted, and how the role moves when the leader's node is drained.
#include <gmock/gmock.h>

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
using ::testing::IsEmpty;
using ::testing::SizeIs;

class ShardLeaders : public MemberHooksTest {
 protected:
  // The agents accept every switchover, and each test decides the result of the election.
  ShardLeaders() {
    hooks.answer = [this](const HookRequest& request) -> HookAnswer {
      if (request.verb != HookVerb::kSwitchover) return {};
      ids_.insert(request.operation_id);
      told_ = request.shard;
      return {};
    };
    put(1, 3, probed());
    elect("db-0-0", 1);
  }
  static Json probed(Json more = Json::object()) {
    more["roleProbe"] = {{"source", "HTTP"}, {"http", {{"port", 7000}}}};
    return hook(std::move(more), "switchover", "HTTP");
  }
  // Reconciles until the operator has reacted to its own writes, without advancing the clock.
  void react() {
    for (int i = 0; i < 4; ++i) pass();
    EXPECT_THAT(checker.violations(), IsEmpty());
  }
  void elect(const std::string& leader, int term) {
    for (const std::string& pod : pods())
      cluster.reportRole(pod, pod == leader ? "leader" : "follower", term);
    react();
  }
  void cordon(const std::string& pod, bool is = true) {
    view.nodes["node-of-" + pod].unschedulable = is;
  }
  std::vector<std::string> labelled() {
    std::vector<std::string> leaders = pods();
    std::erase_if(leaders, [&](const std::string& pod) {
      return textAt(*cluster.find(Resource::kPods, pod), "/metadata/labels/stowage.dev~1role") !=
             "leader";
    });
    return leaders;
  }

  std::set<std::string> ids_;
  kubeapi::hooks::Request told_;
};

TEST_F(ShardLeaders, OnlyTheLeaderOfTheHighestTermHasTheLabel) {
  cluster.reportRole("db-0-1", "leader", 2);
  cluster.reportRole("db-0-2", "follower", 2);
  react();
  EXPECT_THAT(labelled(), ElementsAre("db-0-1"));
  cluster.reportRole("db-0-1", "", 2);
  react();
  EXPECT_THAT(labelled(), IsEmpty()) << "db-0-0 is still cut off";
}

TEST_F(ShardLeaders, TheLabelMovesAtOnceIfAPodIsDeletedBeforeTheCachesShowItsLastChange) {
  cluster.drain("db-0-0");
  cluster.reportRole("db-0-0", "follower", 2);
  cluster.reportRole("db-0-1", "leader", 2);
  pass();
  ASSERT_THAT(labelled(), ::testing::Not(Contains("db-0-0")));
  cluster.finish("db-0-0");
  ASSERT_EQ(cluster.find(Resource::kPods, "db-0-0"), nullptr);
  elect("db-0-2", 3);
  EXPECT_THAT(labelled(), ElementsAre("db-0-2"));
}

TEST_F(ShardLeaders, WithinOneTermTheLabelStaysUntilItsPodStepsDown) {
  elect("db-0-2", 2);
  cluster.reportRole("db-0-0", "leader", 2);
  react();
  EXPECT_THAT(labelled(), ElementsAre("db-0-2"));
  cluster.reportRole("db-0-2", "follower");
  react();
  EXPECT_THAT(labelled(), ElementsAre("db-0-0"));
}

TEST_F(ShardLeaders, NoPodGetsTheLabelWhileItCannotBeRemovedFromAnother) {
  cluster.policy = [](const Json& pod) { return pod["metadata"]["name"] == "db-0-0" ? "no" : ""; };
  elect("db-0-1", 2);
  EXPECT_THAT(labelled(), ElementsAre("db-0-0"));
}

TEST_F(ShardLeaders, ARestartedOperatorRemovesTheLabelFromALeaderThatDoesNotAnswer) {
  cluster.mark("db-0-0", kReportedRole, false);
  restart();
  react();
  EXPECT_THAT(labelled(), ElementsAre("db-0-0"));
  view.roles[uidOf("db-0-0")].unanswered = true;
  react();
  EXPECT_THAT(labelled(), IsEmpty());
  EXPECT_EQ(status()["shards"][0].value("leader", ""), "");
}

TEST_F(ShardLeaders, AShardWithoutALeaderIsNotAvailable) {
  ASSERT_EQ(condition("Available"), "True/QuorumHeld");
  elect("nobody", 1);
  checker.judgeAtRest(cluster);
  EXPECT_THAT(checker.violations(), IsEmpty());
  EXPECT_EQ(condition("Ready"), "False/NoLeader");
  EXPECT_EQ(condition("Available"), "False/NoLeader");
  EXPECT_THAT(events.lines, Contains("Warning LeaderLost shard 0 has no leader"));
  elect("db-0-1", 2);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  cluster.setReady("db-0-1", false);
  react();
  EXPECT_EQ(condition("Available"), "False/NoLeader") << "its Service has no endpoint";
}

TEST_F(ShardLeaders, ASwitchoverKeepsTheGroupAvailableUntilItsTimeout) {
  cordon("db-0-0");
  react();
  elect("nobody", 1);
  clock.advance(std::chrono::seconds(3));
  react();
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
  clock.advance(pass().requeue_after);
  react();
  EXPECT_EQ(condition("Available"), "False/NoLeader");
}

// Writing the status during the switchover would delay labelling the new leader's pod.
TEST_F(ShardLeaders, TheStatusUpdateIsBrieflyDelayedBetweenTwoLeaders) {
  cordon("db-0-0");
  react();
  const Json before = status();
  elect("nobody", 1);
  EXPECT_EQ(status(), before);
  EXPECT_EQ(pass().requeue_after, std::chrono::seconds(1));
  clock.advance(std::chrono::seconds(3));
  react();
  EXPECT_NE(status(), before);
}

TEST_F(ShardLeaders, TheConditionIncludesTheMessageOfAWaitingAgent) {
  for (const std::string& pod : pods()) {
    cluster.mark(pod, kReportedRole, false);
    cluster.setReady(pod, false);
  }
  view.roles[uidOf("db-0-0")] = {{}, 0, false, "timeout", true};
  view.roles[uidOf("db-0-1")] = {{}, 0, false, "start db-0-0"};
  react();
  EXPECT_EQ(status()["conditions"][0]["message"],
            "shard 0 has too few available members; role of db-0-1: start db-0-0");
}

TEST_F(ShardLeaders, AGroupWithAFormerLeaderThatStillClaimsTheRoleIsNotReady) {
  cluster.reportRole("db-0-1", "leader", 2);
  react();
  EXPECT_EQ(condition("Ready"), "False/RoleConflict");
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
}

TEST_F(ShardLeaders, AReadyLeaderKeepsItsLabelWhileNoAgentCanBeReached) {
  for (const std::string& pod : pods()) cluster.mark(pod, kCutOff, true);
  put(1, 3, probed(withImage("example.test/db:2")));
  EXPECT_THAT(labelled(), ElementsAre("db-0-0"));
  EXPECT_THAT(takeRemovals(), IsEmpty()) << "any member may lead by now";
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
  put(1, 3, probed());
  EXPECT_EQ(condition("Ready"), "False/RoleUnknown");
  cluster.setReady("db-0-0", false);
  react();
  EXPECT_THAT(labelled(), IsEmpty());
}

// While no agent is reachable (kCutOff), the last known leader keeps its role label.
TEST_F(ShardLeaders, AKeptLabelMovesToTheFirstMemberThatReportsTheRole) {
  for (const std::string& pod : pods()) cluster.mark(pod, kCutOff, true);
  react();
  cluster.mark("db-0-1", kCutOff, false);
  cluster.reportRole("db-0-1", "leader", 2);
  react();
  EXPECT_THAT(labelled(), ElementsAre("db-0-1"));
}

TEST_F(ShardLeaders, TheLabelFollowsAMissedElectionWhenTheAgentsAnswerAgain) {
  for (const std::string& pod : pods()) cluster.mark(pod, kCutOff, true);
  cluster.reportRole("db-0-1", "leader", 2);
  settle();
  checker.judgeAtRest(cluster);
  EXPECT_THAT(checker.violations(), IsEmpty());
  EXPECT_THAT(labelled(), ElementsAre("db-0-0"));
  EXPECT_EQ(condition("Ready"), "False/RoleUnknown");
  for (const std::string& pod : pods()) cluster.mark(pod, kCutOff, false);
  react();
  EXPECT_THAT(labelled(), ElementsAre("db-0-1"));
}

TEST_F(ShardLeaders, ALeaderThatHasSteppedDownStaysUntilAnotherLeadsInALaterTerm) {
  hooks.answer = [this](const HookRequest&) -> HookAnswer {
    cluster.reportRole("db-0-0", "follower", 1);
    return {};
  };
  put(1, 3, probed(withImage("example.test/db:2")));
  // The new pods have not reported a role yet.
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-1"));
  restart();
  settle();
  EXPECT_THAT(reason(), HasSubstr("it has stepped down"));
  cluster.reportRole("db-0-1", "leader", 1);
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  cluster.reportRole("db-0-1", "leader", 2);
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-0"));
}

TEST_F(ShardLeaders, OnlyRemovingTheHookEndsTheWaitForASuccessor) {
  hooks.answer = [this](const HookRequest&) -> HookAnswer {
    cluster.reportRole("db-0-0", "follower", 1);
    return {};
  };
  Json more = probed(withImage("example.test/db:2"));
  put(1, 3, more);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-1"));
  more["switchover"]["timeoutSeconds"] = 5;
  put(1, 3, more);
  clock.advance(std::chrono::seconds(61));
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  more.erase("switchover");
  put(1, 3, more);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-0"));
}

TEST_F(ShardLeaders, ARolloutMovesTheRoleOnceAndNoGateDelaysTheLabel) {
  put(1, 3, hook(probed(), "healthGates", "HTTP"));
  cluster.putGroup(
      "db", groupSpec(1, 3, hook(probed(withImage("example.test/db:2")), "healthGates", "HTTP")));
  for (int i = 0; i < 100 && ids_.empty(); ++i) {
    kubelet();
    pass();
  }
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-1"));
  hooks.asked.clear();
  react();
  EXPECT_THAT(hooks.asked, ::testing::Each("switchover db-0-0"));
  elect("db-0-1", 2);
  settle();
  EXPECT_THAT(hooks.asked, Contains("pre-disruption db-0-0"));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-0"));
  EXPECT_THAT(ids_, SizeIs(1));
}

TEST_F(ShardLeaders, ACordonMovesTheRoleToAMemberElsewhere) {
  cordon("db-0-0");
  view.nodes["node-of-db-0-1"].marked_for_removal = true;
  react();
  restart();
  react();
  EXPECT_THAT(ids_, SizeIs(1));
  EXPECT_EQ(told_.candidate, "db-0-2");
  EXPECT_EQ(told_.leader_host, "db-0-0.db-0-peers.ns.svc");
  ASSERT_THAT(told_.peers, SizeIs(2));
  EXPECT_EQ(told_.peers[0], (kubeapi::hooks::Peer{"db-0-2", "db-0-2.db-0-peers.ns.svc", "",
                                                  "follower", true, true}));
  elect("db-0-2", 2);
  EXPECT_THAT(labelled(), ElementsAre("db-0-2"));
  EXPECT_THAT(events.lines, Contains(HasSubstr("db-0-0 has switched over role leader to db-0-2")));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  cordon("db-0-0", false);
  react();
  EXPECT_EQ(textAt(*cluster.find(Resource::kPods, "db-0-0"),
                   "/metadata/annotations/stowage.dev~1switchover"),
            "");
}

TEST_F(ShardLeaders, TheRoleDoesNotMoveBackAndForthBetweenCordonedNodes) {
  for (const std::string& pod : pods()) cordon(pod);
  react();
  EXPECT_THAT(ids_, IsEmpty());
  // The application never elects the suggested candidate.
  cordon("db-0-2", false);
  react();
  elect("db-0-1", 2);
  elect("db-0-0", 3);
  EXPECT_THAT(ids_, SizeIs(2));
  cluster.drain("db-0-0");
  react();
  EXPECT_THAT(ids_, SizeIs(3));
}

TEST_F(ShardLeaders, ATerminatingLeaderHandsOverAndLosesItsLabel) {
  for (const std::string& pod : pods()) cordon(pod);
  cluster.drain("db-0-0");
  react();
  EXPECT_THAT(ids_, SizeIs(1));
  elect("db-0-1", 2);
  EXPECT_THAT(labelled(), ElementsAre("db-0-1"));
}

TEST_F(ShardLeaders, AnUpdateWaitsForAHandoverUntilItsTimeout) {
  cordon("db-0-0");
  cluster.putGroup("db", groupSpec(1, 3, probed(withImage("example.test/db:2"))));
  react();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  settle();
  EXPECT_THAT(events.lines, Contains(HasSubstr("may be evicted as the leader")));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-1"));
}

TEST_F(ShardLeaders, NoMemberIsUpdatedBetweenTwoLeadersOfAHandover) {
  cordon("db-0-0");
  react();
  cluster.reportRole("db-0-0", "follower", 1);
  put(1, 3, probed(withImage("example.test/db:2")));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  elect("db-0-1", 2);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2"));
}

TEST_F(ShardLeaders, ADrainDuringTheSwitchoverOfAnUpdateRequestsNoSecondSwitchover) {
  put(1, 3, probed(withImage("example.test/db:2")));
  ASSERT_THAT(ids_, SizeIs(1));
  cordon("db-0-0");
  react();
  EXPECT_THAT(ids_, SizeIs(1));
}

}  // namespace
}  // namespace stowage::testing
