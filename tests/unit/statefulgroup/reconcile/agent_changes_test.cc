// Tests changes to spec.agent of a running group, such as adding or correcting a hook command. Also
// tests role commands that fail or report an unknown role.
#include <gmock/gmock.h>

#include "unit/statefulgroup/reconcile/hooks_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::HookAnswer;
using statefulgroup::HookRequest;
using statefulgroup::Resource;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

class AgentChanges : public MemberHooksTest {
 protected:
  static Json withHooks(const std::map<std::string, std::string>& commands,
                        Json more = Json::object()) {
    for (const auto& [name, command] : commands) more["agent"][name]["command"] = {command};
    return more;
  }
  void report(const std::string& leader_role, const std::string& other_role) {
    for (const std::string& pod : pods())
      cluster.reportRole(pod, pod == "db-0-0" ? leader_role : other_role, 1);
    settle();
  }
  std::string commandsOf(const std::string& pod) {
    return textAt(*cluster.find(Resource::kPods, pod), "/metadata/annotations/stowage.dev~1agent");
  }
};

TEST_F(AgentChanges, JoinIsNotCalledIfOnlyLeaveHasACommand) {
  put(1, 4, withHooks({{"leave", "go"}}));
  put(1, 3, withHooks({{"leave", "go"}}));
  EXPECT_THAT(hooks.asked, ElementsAre("leave db-0-3"));
}

TEST_F(AgentChanges, AChangedCommandDoesNotRestartMembersThatAreNotReadyYet) {
  unready = {"db-0-0", "db-0-1", "db-0-2"};
  put(1, 3, withHooks({{"join", "old"}}));
  put(1, 3, withHooks({{"join", "new"}}));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(commandsOf("db-0-1"), HasSubstr("new"));
}

TEST_F(AgentChanges, ACorrectedCommandReachesALeaderThatWaitsForItsRestart) {
  hooks.answer = [](const HookRequest&) { return HookAnswer{HookAnswer::Kind::kRefused, "no"}; };
  put(1, 3, withHooks({{"role", "role"}, {"switchover", "broken"}}));
  report("leader", "follower");
  const Json restart = {{"restartTime", "2030-01-01T00:00:00Z"}};
  put(1, 3, withHooks({{"role", "role"}, {"switchover", "broken"}}, restart));
  ASSERT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-1"));
  put(1, 3, withHooks({{"role", "role"}, {"switchover", "right"}}, restart));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(commandsOf("db-0-0"), HasSubstr(R"("switchover":{"command":["right"]})"));
  EXPECT_THAT(commandsOf("db-0-0"), HasSubstr("preStop"));
}

TEST_F(AgentChanges, AMemberWithAnUnknownRoleIsTreatedAsAPossibleLeader) {
  const Json agent = withHooks({{"role", "role"}, {"switchover", "go"}});
  put(1, 3, agent);
  report("master", "slave");
  EXPECT_EQ(condition("Ready"), "False/RoleUnknown");
  EXPECT_EQ(reason(), "db-0-0 reports the role master, which is not in spec.roles");
  Json restart = agent;
  restart["restartTime"] = "2030-01-01T00:00:00Z";
  put(1, 3, restart);
  EXPECT_THAT(takeRemovals(), Not(Contains("db-0-0")));
}

TEST_F(AgentChanges, AFailingRoleCommandShowsInTheStatus) {
  put(1, 3, withHooks({{"role", "typo"}}));
  view.roles[uidOf("db-0-1")] = {{}, 0, true, "cannot start typo"};
  pass();
  EXPECT_EQ(condition("Ready"), "False/RoleUnknown");
  EXPECT_EQ(reason(), "role of db-0-1: cannot start typo");
  report("leader", "follower");
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(AgentChanges, AnAgentContainerMissingFromTheTemplateStallsTheGroup) {
  Json agent = withHooks({{"role", "role"}});
  agent["agent"]["container"] = "nope";
  put(1, 3, agent);
  EXPECT_EQ(condition("Stalled"), "True/TemplateInvalid");
}

}  // namespace
}  // namespace stowage::testing
