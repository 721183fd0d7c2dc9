// Tests a `leave` that takes long or fails. hook_model_test.cc combines it with other faults.
#include <gmock/gmock.h>

#include "testing/statefulgroup/agent_facts.h"
#include "testing/statefulgroup/agents_fixture.h"
#include "unit/statefulgroup/reconcile/hooks_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::HookAnswer;
using statefulgroup::HookRequest;
using statefulgroup::HookVerb;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;

// db-0-3 leaves. Its health gate refuses once `leave` has been called, and a peer drops it at once.
class SlowLeave : public MemberHooksTest {
 protected:
  SlowLeave() {
    scale(4);
    hooks.answer = [this](const HookRequest& request) -> HookAnswer {
      if (request.verb == HookVerb::kPreDisruption && !leave_agents_.empty())
        return {HookAnswer::Kind::kRefused, "a member is leaving"};
      if (request.verb != HookVerb::kLeave) return {};
      leave_agents_.insert(request.agent.meta.name.str());
      return request.agent.meta.name == "db-0-3" ? HookAnswer{own_answer_, "own"} : HookAnswer{};
    };
    scale(3);
  }
  void scale(int replicas, Json more = Json::object()) {
    more["consensus"]["type"] = "None";
    put(1, replicas, hook(members(std::move(more)), "healthGates", "HTTP"));
  }
  void answerAfter(int seconds, HookAnswer::Kind answer) {
    own_answer_ = answer;
    clock.advance(std::chrono::seconds(seconds));
    settle();
  }
  void becomeUnready() {
    unready = {"db-0-3"};
    cluster.setReady("db-0-3", false);
  }

  HookAnswer::Kind own_answer_ = HookAnswer::Kind::kWorking;
  std::set<std::string> leave_agents_;
};

TEST_F(SlowLeave, RunsAgainAfterAFailureAndARestartOfTheOperator) {
  answerAfter(60, HookAnswer::Kind::kRefused);
  EXPECT_THAT(reason(), HasSubstr("leave of db-0-3"));
  restart();
  answerAfter(5, HookAnswer::Kind::kDone);
  EXPECT_THAT(pods(), SizeIs(3));
  EXPECT_THAT(leave_agents_, ElementsAre("db-0-3"));
}

TEST_F(SlowLeave, StillWaitsForOtherMembersThatAreBehind) {
  hooks.is_out_of_sync = [](const std::string& pod) { return pod == "db-0-0" || pod == "db-0-1"; };
  answerAfter(5, HookAnswer::Kind::kDone);
  EXPECT_THAT(pods(), SizeIs(4));
}

TEST_F(SlowLeave, AsksTheGateAgainIfTheMemberStaysAndLeavesLater) {
  own_answer_ = HookAnswer::Kind::kRefused;
  scale(4);
  EXPECT_THAT(
      noteOn(*cluster.find(statefulgroup::Resource::kPods, "db-0-3"), "stowage.dev/operation"),
      IsEmpty());
  hooks.asked.clear();
  scale(3);
  EXPECT_THAT(reason(), HasSubstr("a member is leaving"));
  EXPECT_THAT(hooks.asked, Not(Contains("leave db-0-3")));
}

TEST_F(SlowLeave, ContinuesInAnUnreadyMemberAcrossARestartAndALostAnswer) {
  becomeUnready();
  answerAfter(600, HookAnswer::Kind::kWorking);
  restart();
  answerAfter(5, HookAnswer::Kind::kFailed);
  answerAfter(600, HookAnswer::Kind::kWorking);
  EXPECT_THAT(pods(), SizeIs(4));
  answerAfter(5, HookAnswer::Kind::kDone);
  EXPECT_THAT(pods(), SizeIs(3));
  EXPECT_THAT(leave_agents_, ElementsAre("db-0-3"));
}

TEST_F(SlowLeave, GoesToAPeerIfItFailsInAnUnreadyMember) {
  becomeUnready();
  answerAfter(5, HookAnswer::Kind::kRefused);
  answerAfter(5, HookAnswer::Kind::kRefused);
  EXPECT_THAT(pods(), SizeIs(3));
  EXPECT_THAT(leave_agents_, SizeIs(2));
}

TEST_F(SlowLeave, GoesToAPeerIfTheAgentOfAnUnreadyMemberStaysSilent) {
  becomeUnready();
  answerAfter(5, HookAnswer::Kind::kFailed);
  answerAfter(29, HookAnswer::Kind::kFailed);
  EXPECT_THAT(pods(), SizeIs(4));
  answerAfter(1, HookAnswer::Kind::kFailed);
  EXPECT_THAT(pods(), SizeIs(3));
}

TEST_F(SlowLeave, IsNotCutShortByAnUpdateOrATimeoutAfterARevert) {
  becomeUnready();
  Json more = withImage("example.test/db:2");
  more["recovery"]["memberReadyTimeoutSeconds"] = 20;
  scale(4, more);
  for (int minute = 0; minute < 20; ++minute) {
    if (minute == 10) restart();
    answerAfter(60, HookAnswer::Kind::kWorking);
  }
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(leave_agents_, ElementsAre("db-0-3"));
  answerAfter(5, HookAnswer::Kind::kRefused);
  answerAfter(5, HookAnswer::Kind::kRefused);
  EXPECT_THAT(takeRemovals(), Contains("db-0-3"));
}

// Five members with stowage-agent are scaled to four and get a new image. `leave` takes 20
// minutes.
class LongLeave : public ::testing::Test, protected GroupWithAgents {
 protected:
  LongLeave() {
    spec.merge_patch({{"shards", 1}, {"replicas", 5}});
    apply();
    runFor(15);
    agents.outcome = [this](const HookRequest& request) {
      return request.verb == HookVerb::kLeave
                 ? SimulatedAgents::Outcome{std::chrono::minutes(20), succeeds_}
                 : SimulatedAgents::Outcome{};
    };
    spec.merge_patch(withImage("example.test/db:2"));
    spec["replicas"] = 4;
    apply();
  }

  bool succeeds_ = true;
};

TEST_F(LongLeave, EndsBeforeTheOtherMembersAreUpdatedAndIsNotCalledTimedOut) {
  runFor(1190);
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(reason(), "leave of db-0-4: the hook is running");
  EXPECT_THAT(events.lines, Not(Contains(HasSubstr("MembershipFailed"))));
  runFor(60);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-4", "db-0-3", "db-0-2", "db-0-1", "db-0-0"));
}

TEST_F(LongLeave, OfAPeerEndsBeforeTheOtherMembersAreUpdated) {
  // Unlike a primary with replicas, a quorum of five can spare a second member.
  spec["consensus"]["type"] = "Quorum";
  apply();
  runFor(10);
  asAnotherClient([&] { cluster.remove({statefulgroup::Resource::kPods, "ns", "db-0-4"}, {}); });
  runFor(600);
  restart();
  runFor(580);
  EXPECT_THAT(takeRemovals(), IsEmpty());
  runFor(120);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-3", "db-0-2", "db-0-1", "db-0-0"));
}

TEST_F(LongLeave, OfAPeerIsNotCutShortIfThatPeerBecomesUnready) {
  runFor(10);
  asAnotherClient([&] { cluster.remove({statefulgroup::Resource::kPods, "ns", "db-0-4"}, {}); });
  runFor(10);
  const std::string peer = agents.agentOfRunningLeave("db-0-4");
  ASSERT_THAT(peer, Not(IsEmpty()));
  unready = {peer};
  runFor(300);
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

TEST_F(LongLeave, OfAPeerStaysTimedOutWhileItRunsAgainAfterAFailure) {
  succeeds_ = false;
  runFor(10);
  asAnotherClient([&] { cluster.remove({statefulgroup::Resource::kPods, "ns", "db-0-4"}, {}); });
  runFor(1300);
  EXPECT_THAT(status().dump(), HasSubstr("(timed out)"));
}

TEST_F(LongLeave, GivesTheUpdateATurnOnceItHasFailed) {
  succeeds_ = false;
  runFor(1190);
  EXPECT_THAT(takeRemovals(), IsEmpty());
  runFor(120);
  EXPECT_THAT(takeRemovals(), Contains("db-0-3"));
}

}  // namespace
}  // namespace stowage::testing
