// Tests how long the operator waits for hooks, and how often it calls them.
#include <gmock/gmock.h>

#include <algorithm>
#include <utility>

#include "unit/statefulgroup/reconcile/hooks_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::HookAnswer;
using statefulgroup::HookRequest;
using statefulgroup::HookVerb;
using statefulgroup::Resource;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

// healthGates.failurePolicy also applies to the post-restart hook, which times out here.
TEST_F(MemberHooksTest, ALateMemberBlocksTheRolloutUnlessThePolicyIsProceed) {
  put(1, 3, hook({}, "healthGates", "HTTP"));
  takeRemovals();
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    if (!isAfterUpdate(request)) return {};
    return {HookAnswer::Kind::kWorking, "12 entries behind"};
  };
  Json next = hook(withImage("example.test/db:2"), "healthGates", "HTTP");
  put(1, 3, next);
  clock.advance(std::chrono::seconds(1801));
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2"));
  EXPECT_THAT(reason(), HasSubstr("12 entries behind (timed out)"));
  next["healthGates"]["failurePolicy"] = "Proceed";
  put(1, 3, next);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1"));
  clock.advance(std::chrono::seconds(1801));
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-0"));
}

// The time that a health gate takes does not count against the switchover's timeout.
TEST_F(MemberHooksTest, EachHookHasATimeoutOfItsOwn) {
  bool gate = false;
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    if (request.verb == HookVerb::kPreDisruption && request.subject.meta.name == "db-0-1" && !gate)
      return {HookAnswer::Kind::kRefused, "replicas lag"};
    if (request.verb == HookVerb::kSwitchover) return {HookAnswer::Kind::kWorking, "electing"};
    return {};
  };
  const auto both = [](Json more) {
    more = hook(hook(std::move(more), "healthGates", "HTTP"), "switchover", "HTTP");
    more["switchover"]["failurePolicy"] = "Proceed";
    return more;
  };
  form(both({}));
  put(1, 3, both(withImage("example.test/db:2")));
  takeRemovals();
  clock.advance(std::chrono::seconds(600));
  gate = true;
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(reason(), HasSubstr("switchover of db-0-1: electing"));
  clock.advance(std::chrono::seconds(61));
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1"));
}

// Like stowage-agent, this agent reports a slow gate's result once, and then runs the gate again.
TEST_F(MemberHooksTest, ASlowHealthGateDoesNotPreventAnUpdateInPlace) {
  bool is_running = false;
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    if (request.verb != HookVerb::kPreDisruption || std::exchange(is_running, !is_running))
      return {};
    return {HookAnswer::Kind::kWorking, "the hook is running"};
  };
  const auto with_gate = [](const std::string& image) {
    return hook(withImage(image, "InPlaceOnly"), "healthGates", "HTTP");
  };
  put(1, 3, with_gate("example.test/db:1"));
  cluster.putGroup("db", groupSpec(1, 3, with_gate("example.test/db:2")));
  for (int round = 0; round < 60; ++round) {
    pass();
    kubelet();
    clock.advance(std::chrono::seconds(5));
  }
  EXPECT_EQ(status()["updatedReplicas"], 3);
}

TEST_F(MemberHooksTest, EachReconcileWaitsForAtMostOneHangingAgent) {
  Json more = hook({}, "healthGates", "HTTP");
  put(4, 3, more);
  takeRemovals();
  const auto inShard = [](const HookRequest& request, char shard) {
    return request.subject.meta.name.view()[3] == shard;
  };
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    const bool hangs = inShard(request, '0') || inShard(request, '1');
    if (!hangs || request.verb != HookVerb::kPreDisruption) return {};
    return {HookAnswer::Kind::kFailed, "no answer", std::chrono::seconds(60)};
  };
  more.update(withImage("example.test/db:2"));
  more["updateStrategy"]["rollingUpdate"]["maxUnavailableShards"] = 4;
  const auto judged = std::exchange(hooks.answer, [](const HookRequest& request) -> HookAnswer {
    if (request.verb != HookVerb::kPreDisruption) return {};
    return {HookAnswer::Kind::kNotAsked, "not yet"};
  });
  put(4, 3, more);
  hooks.answer = judged;
  hooks.asked.clear();
  pass();
  EXPECT_THAT(hooks.asked, ElementsAre("pre-disruption db-0-2"));
  EXPECT_THAT(status()["shards"][1].value("reason", ""),
              HasSubstr("the operator waits for other agents of the group first"));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  hooks.asked.clear();
  pass();
  EXPECT_THAT(hooks.asked, ElementsAre("pre-disruption db-1-2"));
  hooks.asked.clear();
  pass();
  EXPECT_THAT(hooks.asked,
              ElementsAre("pre-disruption db-2-2", "post-restart db-2-0", "post-restart db-2-1",
                          "pre-disruption db-3-2", "post-restart db-3-0", "post-restart db-3-1",
                          "pre-disruption db-0-2"));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-2-2", "db-3-2"));
  EXPECT_EQ(status()["shards"][1].value("reason", ""), "pre-disruption of db-1-2: no answer");
  // A failed member is replaced before the reconcile waits for agents.
  cluster.end("db-3-0", "Failed");
  std::string ended = "there";
  hooks.answer = [&](const HookRequest&) -> HookAnswer {
    if (cluster.isTerminating("db-3-0")) ended = "asked to go";
    return {HookAnswer::Kind::kFailed, "no answer", std::chrono::seconds(60)};
  };
  kubelet();
  pass();
  EXPECT_EQ(ended, "asked to go");
}

// The answer is recorded although the pod has changed since the hook was called.
TEST_F(MemberHooksTest, AMemberThatHasJoinedAndCaughtUpIsNotAskedAgain) {
  const Json more = hook(hook({}, "membership", "HTTP"), "healthGates", "HTTP");
  put(1, 3, more);
  hooks.asked.clear();
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    // Change the pod while the hook is running.
    cluster.setRole(request.subject.meta.name.str(), "follower");
    return {};
  };
  put(1, 5, more);
  EXPECT_THAT(hooks.asked, ElementsAre("join db-0-3", "post-restart db-0-3", "join db-0-4",
                                       "post-restart db-0-4"));
}

// After its containers restart, the member has to catch up again.
TEST_F(MemberHooksTest, AMemberWhoseContainersWereRestartedIsAskedAgain) {
  put(1, 3, hook({}, "healthGates", "HTTP"));
  std::map<std::string, int> asked_after_start;
  bool restarted = false;
  // Reports a container restart, as the kubelet would.
  const auto restart = [&](const std::string& pod) {
    Json statuses = (*cluster.find(Resource::kPods, pod))["status"]["containerStatuses"];
    statuses[0]["restartCount"] = statuses[0]["restartCount"].get<int>() + 1;
    asAnotherClient([&] {
      cluster.patch({Resource::kPods, "ns", pod}, "status",
                    Json{{"status", {{"containerStatuses", statuses}}}}.dump());
    });
  };
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    if (!isAfterUpdate(request)) return {};
    if (request.subject.meta.annotations.find("stowage.dev/caught-up") == nullptr)
      ++asked_after_start[request.subject.meta.name.str()];
    if (!std::exchange(restarted, true)) restart(request.subject.meta.name.str());
    return {};
  };
  put(1, 3, hook(withImage("example.test/db:2"), "healthGates", "HTTP"));
  EXPECT_EQ(asked_after_start["db-0-2"], 2);
  EXPECT_EQ(asked_after_start["db-0-1"], 1);
}

}  // namespace
}  // namespace stowage::testing
