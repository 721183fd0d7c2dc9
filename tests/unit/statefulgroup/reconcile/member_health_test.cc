// Tests conditions and budgets when pods are ready, but members are cut off or cannot serve writes.
#include "unit/statefulgroup/reconcile/elections_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::HookAnswer;
using statefulgroup::HookRequest;
using statefulgroup::HookVerb;
using ::testing::Contains;
using ::testing::HasSubstr;

class MemberHealth : public ElectedGroupTest {
 protected:
  MemberHealth() {
    hooks.answer = [this](const HookRequest& request) {
      const bool checks = request.verb == HookVerb::kPostRestart && !isAfterUpdate(request);
      return checks ? answers_[request.subject.meta.name.str()] : HookAnswer();
    };
  }
  void cutOffTheLeader() {
    cluster.reportRole("db-0-1", "leader", 2);
    cluster.reportRole("db-0-2", "follower", 2);
    runFor(4);
  }

  std::map<std::string, HookAnswer> answers_;
};

TEST_F(MemberHealth, ADeposedLeaderIsBehindUntilItHasCaughtUpAsAFollower) {
  ASSERT_TRUE(cluster.mayBeEvicted("db-0-2"));
  cutOffTheLeader();
  EXPECT_FALSE(cluster.mayBeEvicted("db-0-2"));
  EXPECT_EQ(status()["availableReplicas"], 2);
  EXPECT_EQ(condition("Ready"), "False/RoleConflict");
  runFor(60);
  EXPECT_EQ(condition("Degraded"), "True/MemberBehind");
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
  answers_["db-0-0"] = {HookAnswer::Kind::kRefused, "rewinding"};
  elect("db-0-1", 2);
  EXPECT_FALSE(cluster.mayBeEvicted("db-0-2"));
  answers_.clear();
  runFor(4);
  EXPECT_TRUE(cluster.mayBeEvicted("db-0-2"));
  EXPECT_EQ(condition("Degraded"), "False/AsWanted");
}

TEST_F(MemberHealth, ADeposedLeaderIsBehindWithoutHealthGates) {
  Json spec = withHooks();
  spec.erase("healthGates");
  put(1, 3, spec);
  cutOffTheLeader();
  EXPECT_FALSE(cluster.mayBeEvicted("db-0-2"));
  runFor(60);
  EXPECT_EQ(condition("Degraded"), "True/MemberBehind");
}

TEST_F(MemberHealth, TheStatusSaysThatDrainsWaitForAMemberThatIsBehind) {
  answers_["db-0-1"] = {HookAnswer::Kind::kRefused, "no link"};
  view.nodes["node-of-db-0-1"].unschedulable = true;
  runFor(25);
  EXPECT_FALSE(cluster.mayBeEvicted("db-0-1"));
  EXPECT_THAT(messageOf("Ready"), HasSubstr("drains of the nodes of shard 0 wait until db-0-1"));
  runFor(60);
  EXPECT_THAT(messageOf("Degraded"), HasSubstr("kubectl delete pod db-0-1 -n ns"));
  EXPECT_THAT(takeRemovals(), ::testing::IsEmpty());
}

TEST_F(MemberHealth, TheStatusAdvisesNoDeletionThatTheShardCannotSpare) {
  answers_["db-0-1"] = answers_["db-0-2"] = {HookAnswer::Kind::kRefused, "no link"};
  runFor(25);
  EXPECT_THAT(messageOf("Ready"), ::testing::EndsWith("is in sync: repair it"));
}

TEST_F(MemberHealth, MembersThatStayBehindCauseDegradedAndThenQuorumLost) {
  answers_["db-0-1"] = {HookAnswer::Kind::kRefused, "no link"};
  runFor(50);
  EXPECT_EQ(condition("Degraded"), "False/WithinGrace");
  restart();
  runFor(35);
  EXPECT_EQ(condition("Degraded"), "True/MemberBehind");
  EXPECT_THAT(messageOf("Degraded"), HasSubstr("db-0-1: no link"));
  answers_["db-0-2"] = answers_["db-0-1"];
  runFor(50);
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
  runFor(35);
  EXPECT_EQ(condition("Available"), "False/QuorumLost");
  EXPECT_THAT(messageOf("Available"), HasSubstr("no link"));
}

TEST_F(MemberHealth, TheLastRefusalStaysWhileTheAgentIsNotAsked) {
  answers_["db-0-1"] = {HookAnswer::Kind::kRefused, "no link"};
  runFor(25);
  answers_["db-0-1"] = {HookAnswer::Kind::kNotAsked, "busy"};
  runFor(2);
  EXPECT_EQ(reason(), "post-restart of db-0-1: no link");
}

TEST_F(MemberHealth, AnOutageIsShownUntilItEndsEvenIfTheOperatorRestarts) {
  answers_["db-0-0"].message = "outage: the quota is used up";
  runFor(35);
  restart();
  runFor(2);
  EXPECT_EQ(condition("Available"), "False/WritesFail");
  EXPECT_EQ(condition("Ready"), "False/WritesFail");
  EXPECT_EQ(condition("Degraded"), "True/MemberProblem");
  EXPECT_THAT(events.lines, Contains("Warning WritesFail db-0-0 reports: the quota is used up"));
  answers_.clear();
  runFor(22);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(condition("Degraded"), "False/AsWanted");
}

TEST_F(MemberHealth, AProblemThatOnlyOneCheckReportsIsNotShown) {
  answers_["db-0-1"].message = "outage: no replica yet";
  elect("db-0-1", 2);
  answers_.clear();
  runFor(30);
  EXPECT_THAT(events.lines, ::testing::Not(Contains(HasSubstr("no replica yet"))));
}

TEST_F(MemberHealth, AProblemBlocksNeitherDrainsNorTheRolloutThatFixesIt) {
  for (const std::string& pod : pods()) answers_[pod].message = "problem: the disk is almost full";
  runFor(35);
  EXPECT_EQ(condition("Degraded"), "True/MemberProblem");
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_TRUE(cluster.mayBeEvicted("db-0-2"));
  Json fixed = withHooks(withImage("example.test/db:2"));
  fixed.erase("switchover");
  put(1, 3, fixed);
  EXPECT_EQ(status()["updatedReplicas"], 3) << reason();
  EXPECT_EQ(condition("Degraded"), "False/AsWanted");
}

TEST_F(MemberHealth, TheRoleErrorOfAnUnreadyMemberIsShownWhileAnotherLeads) {
  runFor(20);
  unready = {"db-0-2"};
  cluster.setReady("db-0-2", false);
  cluster.mark("db-0-2", kReportedRole, false);
  view.roles[uidOf("db-0-2")].error = "the volume is full";
  runFor(2);
  EXPECT_EQ(status()["unhealthyReplicas"][0]["message"], "the volume is full");
  runFor(60);
  EXPECT_EQ(messageOf("Degraded"), "db-0-2 is not ready: the volume is full");
  EXPECT_THAT(messageOf("Ready"), HasSubstr("the volume is full"));
}

}  // namespace
}  // namespace stowage::testing
