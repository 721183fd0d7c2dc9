// Tests the switchover, leave, join and health gate hooks, which the operator calls around
// disruptions. It calls them over HTTP or through pod annotations. The tests supply the answers.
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
using ::testing::Not;

TEST_F(MemberHooksTest, TheLeaderIsReplacedOnlyAfterItHasSwitchedOver) {
  form(hook({}, "switchover", "HTTP"));
  Json next = hook(withImage("example.test/db:2"), "switchover", "HTTP");
  put(1, 3, next);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-0"));
  EXPECT_THAT(hooks.asked, Contains("switchover db-0-1"));
  EXPECT_THAT(reason(), HasSubstr("switchover of db-0-1"));
  EXPECT_EQ(condition("Ready"), "False/Progressing");
  // The agent has reported success, but the operator waits until the roles change.
  cluster.setRole("db-0-1", "follower");
  cluster.setRole("db-0-0", "leader");
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// The test sets the annotation stowage.dev/replace, as `kubectl stowage replace` does.
TEST_F(MemberHooksTest, ALeaderSwitchesOverBeforeARequestedReplacement) {
  Json spec = hook({}, "switchover", "HTTP");
  form(spec);
  asAnotherClient([&] {
    cluster.patch({Resource::kPods, "ns", "db-0-1"}, "",
                  R"({"metadata":{"annotations":{"stowage.dev/replace":"please"}}})");
  });
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(hooks.asked, Contains("switchover db-0-1"));
  EXPECT_THAT(reason(), HasSubstr("switchover of db-0-1"));
  cluster.setRole("db-0-1", "follower");
  cluster.setRole("db-0-0", "leader");
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// The leader's role is unknown here, as it would be if its agent were broken.
TEST_F(MemberHooksTest, AMemberWhoseRoleIsUnknownIsNotDisruptedUntilAnotherIsLeader) {
  form(hook({}, "switchover", "HTTP"));
  cluster.setRole("db-0-1", "");
  put(1, 3, hook(withImage("example.test/db:2"), "switchover", "HTTP"));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-0"));
  EXPECT_THAT(reason(), HasSubstr("its role is unknown"));
  cluster.setRole("db-0-0", "leader");
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1"));
}

TEST_F(MemberHooksTest, AFailedSwitchoverBlocksUnlessThePolicyIsProceed) {
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    if (request.verb != HookVerb::kSwitchover) return {};
    return {HookAnswer::Kind::kFailed, "connection refused"};
  };
  form(hook({}, "switchover", "HTTP"));
  Json next = hook(withImage("example.test/db:2"), "switchover", "HTTP");
  put(1, 3, next);
  takeRemovals();
  clock.advance(std::chrono::seconds(61));
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(reason(), HasSubstr("connection refused"));
  next["switchover"]["failurePolicy"] = "Proceed";
  put(1, 3, next);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1"));
}

TEST_F(MemberHooksTest, MembersLeaveBeforeTheirPodsAreDeletedAndTheirClaimsAreQuarantined) {
  Json more = hook({}, "membership", "HTTP");
  more["volumeClaimTemplates"] =
      Json::array({{{"name", "data"},
                    {"spec",
                     {{"accessModes", {"ReadWriteOnce"}},
                      {"resources", {{"requests", {{"storage", "1Gi"}}}}}}}}});
  put(1, 5, more);
  EXPECT_THAT(hooks.asked, Contains("join db-0-4"));
  hooks.asked.clear();
  bool left = false;
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    if (request.verb == HookVerb::kLeave && !left)
      return {HookAnswer::Kind::kRefused, "the leader is being elected"};
    return {};
  };
  takeRemovals();
  put(1, 3, more);
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(reason(), HasSubstr("the leader is being elected"));
  left = true;
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-4", "db-0-3"));
  EXPECT_THAT(hooks.asked, Contains("leave db-0-3"));
  // After scaling out again, a new member must not get the volume of a removed one.
  put(1, 5, more);
  EXPECT_EQ(status()["totalReplicas"], 3);
  EXPECT_THAT(reason(), HasSubstr("belongs to a former member"));
  const Json lifted = {{"metadata", {{"annotations", {{"stowage.dev/quarantined", nullptr}}}}}};
  asAnotherClient([&] {
    for (const char* claim : {"data-db-0-3", "data-db-0-4"})
      cluster.patch({Resource::kClaims, "ns", claim}, "", lifted.dump());
  });
  settle();
  EXPECT_EQ(status()["totalReplicas"], 5);
}

TEST_F(MemberHooksTest, AMemberThatMayHaveLeftIsRemovedEvenAfterScalingBackOut) {
  Json more = hook({}, "membership", "HTTP");
  put(1, 5, more);
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    if (request.verb == HookVerb::kLeave) return {HookAnswer::Kind::kWorking, ""};
    return {};
  };
  put(1, 3, more);  // leave is called but does not finish
  hooks.answer = nullptr;
  takeRemovals();
  const std::string uid = uidOf("db-0-4");
  put(1, 5, more);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-4"));
  EXPECT_NE(uidOf("db-0-4"), uid);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(MemberHooksTest, APeerRemovesAnUnavailableMember) {
  Json more = hook({}, "membership", "HTTP");
  put(1, 5, more);
  unready = {"db-0-4"};
  kubelet();
  std::string agent;
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    if (request.verb == HookVerb::kLeave && request.subject.meta.name == "db-0-4")
      agent = request.agent.meta.name.str();
    return {};
  };
  put(1, 3, more);
  EXPECT_EQ(agent, "db-0-0");
  EXPECT_THAT(pods(), ::testing::SizeIs(3));
}

// With four members, the budget allows no eviction while one member is unavailable.
TEST_F(MemberHooksTest, AnUnavailableMemberLeavesBeforeOneThatHasBegunToLeave) {
  const Json more = hook({{"consensus", {{"memberParity", "Any"}}}}, "membership", "HTTP");
  put(1, 4, more);
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    if (request.verb == HookVerb::kLeave) return {HookAnswer::Kind::kRefused, "not now"};
    return {};
  };
  put(1, 2, more);
  ASSERT_THAT(reason(), HasSubstr("leave of db-0-3: not now"));
  hooks.answer = nullptr;
  unready = {"db-0-2"};
  kubelet();
  takeRemovals();
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-3"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(MemberHooksTest, MembersJoinAnAvailableShardOneByOne) {
  Json more = hook({}, "membership", "HTTP");
  put(1, 3, more);
  std::vector<std::string> present;
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    if (request.verb == HookVerb::kJoin && request.subject.meta.name == "db-0-3")
      return {HookAnswer::Kind::kWorking, "catching up"};
    return {};
  };
  put(1, 5, more);
  EXPECT_THAT(pods(), Not(Contains("db-0-4")));
  EXPECT_THAT(reason(), HasSubstr("catching up"));
  hooks.answer = nullptr;
  settle();
  EXPECT_THAT(pods(), Contains("db-0-4"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(MemberHooksTest, HealthGatesDelayTheRolloutWhileAMemberCatchesUp) {
  Json more = hook({}, "healthGates", "HTTP");
  put(1, 3, more);
  takeRemovals();
  bool caught_up = false;
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    if (isAfterUpdate(request) && !caught_up)
      return {HookAnswer::Kind::kWorking, "12 entries behind"};
    return {};
  };
  put(1, 3, hook(withImage("example.test/db:2"), "healthGates", "HTTP"));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2"));
  EXPECT_THAT(reason(), HasSubstr("12 entries behind"));
  caught_up = true;
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1", "db-0-0"));
  EXPECT_THAT(hooks.asked, Contains("pre-disruption db-0-0"));
}

TEST_F(MemberHooksTest, HooksInAnnotationModeUseOnlyAnnotations) {
  form(hook({}, "switchover", "PodAnnotation"));
  put(1, 3, hook(withImage("example.test/db:2"), "switchover", "PodAnnotation"));
  const Json* pod = cluster.find(Resource::kPods, "db-0-1");
  const std::string request = (*pod)["metadata"]["annotations"].value("stowage.dev/request", "");
  ASSERT_THAT(request, ::testing::StartsWith("switchover "));
  const std::string id = request.substr(request.find(' ') + 1);
  const Json answer = {{"metadata", {{"annotations", {{"stowage.dev/answer", "done " + id}}}}}};
  asAnotherClient([&] { cluster.patch({Resource::kPods, "ns", "db-0-1"}, "", answer.dump()); });
  takeRemovals();
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());  // another member must also become the leader
  cluster.setRole("db-0-1", "follower");
  cluster.setRole("db-0-2", "leader");
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1"));
  EXPECT_THAT(hooks.asked, IsEmpty());
}

TEST_F(MemberHooksTest, AReplacementAndAnUpdateDoNotBlockEachOther) {
  form(hook({}, "healthGates", "HTTP"));
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    return request.verb == HookVerb::kPreDisruption
               ? HookAnswer{HookAnswer::Kind::kRefused, "a backup is on"}
               : HookAnswer{};
  };
  put(1, 3, hook(withImage("example.test/db:2"), "healthGates", "HTTP"));
  asAnotherClient([&] {
    cluster.patch({Resource::kPods, "ns", "db-0-1"}, "",
                  R"({"metadata":{"annotations":{"stowage.dev/replace":"please"}}})");
  });
  settle();
  hooks.answer = nullptr;
  clock.advance(std::chrono::seconds(6));
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

}  // namespace
}  // namespace stowage::testing
