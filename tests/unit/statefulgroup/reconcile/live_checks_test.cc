// Tests changes that happen after the operator has read its caches and before it writes. After
// calling agents, the operator must read the other members and their nodes again. Also tests that a
// member leaves the consensus before its pod is deleted, whatever the pod's phase.
#include <gmock/gmock.h>

#include <utility>

#include "unit/statefulgroup/reconcile/hooks_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::HookAnswer;
using statefulgroup::HookRequest;
using statefulgroup::HookVerb;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

class LiveChecks : public MemberHooksTest {};

// No budget protects the shard when it is scaled from two members to one.
TEST_F(LiveChecks, AMemberThatFailsWhileAnAgentIsAskedStopsTheDeletion) {
  const Json more = hook({{"consensus", {{"memberParity", "Any"}}}}, "membership", "HTTP");
  put(1, 2, more);
  takeRemovals();
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    if (request.verb == HookVerb::kLeave) cluster.setReady("db-0-0", false);
    return {};
  };
  cluster.putGroup("db", groupSpec(1, 1, more));
  for (int i = 0; i < 5; ++i) pass();
  EXPECT_THAT(hooks.asked, Contains("leave db-0-1"));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  hooks.answer = nullptr;
  settle();
  EXPECT_THAT(pods(), ElementsAre("db-0-0"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(LiveChecks, APodThatChangesWhileItsAgentIsAskedDoesNotUseUpTheBudget) {
  cluster.remembers_evictions = true;
  Json more = hook(Json::object(), "healthGates", "HTTP");
  put(1, 3, more);
  takeRemovals();
  bool changed = false;
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    if (request.verb == HookVerb::kPreDisruption && !std::exchange(changed, true)) {
      EXPECT_TRUE(cluster
                      .patch({statefulgroup::Resource::kPods, "ns", "db-0-2"}, {},
                             R"({"metadata":{"annotations":{"example.test/lag":"0"}}})")
                      .ok());
    }
    return {};
  };
  more.merge_patch(withImage("example.test/db:2"));
  cluster.putGroup("db", groupSpec(1, 3, more));
  for (int i = 0; i < 10 && !changed; ++i) pass();
  ASSERT_TRUE(changed);
  EXPECT_THAT(takeRemovals(), IsEmpty());
  const Json& budget = *cluster.find(statefulgroup::Resource::kBudgets, "db-0");
  EXPECT_THAT(budget["status"].value("disruptedPods", Json::object()), IsEmpty());
  pass();
  EXPECT_TRUE(cluster.isTerminating("db-0-2"));
}

// Patroni writes its log position into an annotation of its pod every few seconds.
TEST_F(LiveChecks, APodThatKeepsAnnotatingItselfIsUpdated) {
  cluster.remembers_evictions = true;
  put(1, 3, hook(Json::object(), "healthGates", "HTTP"));
  int position = 0;
  const auto annotate = [&](const std::string& pod) {
    const Json patch = {{"metadata", {{"annotations", {{"status", std::to_string(++position)}}}}}};
    asAnotherClient(
        [&] { cluster.patch({statefulgroup::Resource::kPods, "ns", pod}, {}, patch.dump()); });
  };
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    if (request.verb == HookVerb::kPreDisruption) annotate(request.subject.meta.name.str());
    return {};
  };
  put(1, 3, hook(withImage("example.test/db:2"), "healthGates", "HTTP"));
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
  put(1, 3, hook(withImage("example.test/db:3", "InPlaceIfPossible"), "healthGates", "HTTP"));
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

// The unready member may have data that the terminating member lacks.
TEST_F(LiveChecks, AnUnreadyMemberIsNotReplacedWhileAnotherOneTerminates) {
  put(1, 3);
  unready = {"db-0-0"};
  kubelet();
  cluster.putGroup("db", groupSpec(1, 3, withImage("example.test/db:2")));
  pass();  // creates the revision
  view.sync(cluster);
  cluster.end("db-0-1", "Failed");
  cluster.drain("db-0-1");
  takeRemovals();
  restart();
  passOnOldCaches();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  unready.clear();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(LiveChecks, AnUnreadyMemberIsNotReplacedWhileTheOthersCannotBeRead) {
  put(1, 3);
  unready = {"db-0-0"};
  kubelet();
  takeRemovals();
  cluster.no_reads[statefulgroup::Resource::kPods] = failedWith(base::Code::kTimeout, "timeout");
  cluster.putGroup("db", groupSpec(1, 3, withImage("example.test/db:2")));
  for (int i = 0; i < 3; ++i) {
    clock.advance(std::chrono::hours(1));
    pass();
  }
  EXPECT_THAT(takeRemovals(), IsEmpty());
  cluster.no_reads.clear();
  pass();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-0"));
}

// The pod still reports Ready after its node is deleted, and the node cache may be stale.
TEST_F(LiveChecks, AMemberOnADeletedNodeDoesNotCountAsAvailable) {
  put(1, 3);
  cluster.putGroup("db", groupSpec(1, 3, withImage("example.test/db:2")));
  pass();  // creates the revision
  view.sync(cluster);
  cluster.loseNode("db-0-0");
  takeRemovals();
  restart();
  passOnOldCaches();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(LiveChecks, AMemberWhosePodHasEndedLeavesBeforeItsPodIsDeleted) {
  const Json more =
      hook(hook(hook({}, "membership", "HTTP"), "switchover", "HTTP"), "healthGates", "HTTP");
  put(1, 5, more);
  cluster.setRole("db-0-4", "leader", 1);
  hooks.asked.clear();
  cluster.end("db-0-4", "Failed");
  put(1, 4, more);
  EXPECT_THAT(hooks.asked, ElementsAre("leave db-0-4"));
  EXPECT_THAT(pods(), ::testing::SizeIs(4));
}

// No other member could become the leader, so the update must not wait for a switchover.
TEST_F(LiveChecks, AnOnlyMemberDoesNotSwitchOver) {
  Json more = hook({{"disruption", {{"singleReplica", "Allow"}}}}, "switchover", "HTTP");
  put(1, 1, more);
  cluster.setRole("db-0-0", "leader", 1);
  more.update(withImage("example.test/db:2"));
  hooks.answer = [](const HookRequest&) -> HookAnswer {
    return {HookAnswer::Kind::kRefused, "nobody else serves", {}};
  };
  put(1, 1, more);
  EXPECT_EQ(status()["updatedReplicas"], 1);
}

// The whole shard is removed, so no member is left that could become the leader.
TEST_F(LiveChecks, ARemovedShardAsksNoAgent) {
  Json more = hook(hook({}, "switchover", "HTTP"), "healthGates", "HTTP");
  more["shardScaleInPolicy"] = "Allow";
  put(2, 3, more);
  cluster.setRole("db-1-0", "leader", 1);
  hooks.answer = [](const HookRequest&) -> HookAnswer {
    return {HookAnswer::Kind::kRefused, "the others need it", {}};
  };
  put(1, 3, more);
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-1", "db-0-2"));
}

}  // namespace
}  // namespace stowage::testing
