// Tests that a group waits if its agents are too old for an edit, and that the remedy in its status
// ends the wait.
#include <gmock/gmock.h>

#include <string_view>
#include <utility>

#include "base/text.h"
#include "testing/statefulgroup/agents_fixture.h"
#include "testing/statefulgroup/end_state.h"

namespace stowage::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::UnorderedElementsAre;

class OldAgents : public ::testing::Test, protected GroupWithAgents {
 protected:
  OldAgents() { change("shards", 2); }
  void TearDown() override { EXPECT_THAT(agents.violations, IsEmpty()); }

  void change(const char* field, int value, int seconds = 10) {
    spec[field] = value;
    apply();
    runFor(seconds);
  }
  // Restarts the group, as `kubectl stowage restart` does, while the operator has this agent image.
  void restartWith(std::string_view image) {
    view.agent_image = image;
    spec["restartTime"] = base::formatTime(clock.wallNow());
    apply();
    runFor(120);
    agents.started.clear();
  }
  // Starts removeShard in an old agent, as version 0.7.0 of the operator does, and then replaces
  // the operator.
  void takeOverRemoval(bool succeeds) {
    restartWith(SimulatedAgents::kOldImage);
    cluster.setRole("db-1-1", "follower");
    cluster.setRole("db-1-0", "leader", ++terms["db-1"]);
    const auto answer = hooks.answer;
    hooks.answer = [&](const statefulgroup::HookRequest& request) {
      if (request.verb != statefulgroup::HookVerb::kPostRestart) return answer(request);
      return statefulgroup::hookAnswerOf(409, R"({"message":"the hook is not running"})");
    };
    agents.outcome = [&](const auto&) {
      return SimulatedAgents::Outcome{std::chrono::seconds(30), succeeds};
    };
    change("shards", 1);
    ASSERT_THAT(std::exchange(agents.started, {}), ElementsAre("remove-shard db-1-0"));
    hooks.answer = answer;
    agents.outcome = nullptr;
    Json record = Json::parse(textAt(*cluster.find(statefulgroup::Resource::kPods, "db-1-0"),
                                     "/metadata/annotations/stowage.dev~1last-hook"));
    record["blocksSwitchover"] = true;
    setRecord(record.dump());
    takeRemovals();
    restart();
  }
  void setRecord(const Json& value) {
    const Json patch = {{"metadata", {{"annotations", {{"stowage.dev/last-hook", value}}}}}};
    asAnotherClient(
        [&] { cluster.patch({statefulgroup::Resource::kPods, "ns", "db-1-0"}, "", patch.dump()); });
  }
};

TEST_F(OldAgents, AgentsThatAreTooOldRemoveAShardOnlyAfterTheRestartThatTheStatusAdvises) {
  restartWith(SimulatedAgents::kOldImage);
  change("shards", 1, 310);
  EXPECT_THAT(agents.started, IsEmpty());
  EXPECT_EQ(condition("Progressing"), "False/ShardRemovalBlocked");
  EXPECT_THAT(status().dump(), HasSubstr("too old; update it: kubectl stowage restart db -n ns"));
  restartWith("stowage:new");
  EXPECT_THAT(agents.emptied_shards, ElementsAre(1));
  EXPECT_EQ(differenceFromSpec(cluster), "");
}

// The failed member cannot leave before the others have joined. They join only after their update,
// for which the shard cannot spare them.
TEST_F(OldAgents, TheAdviceHelpsIfASurplusMemberOfTheRemovedShardHasFailed) {
  restartWith(SimulatedAgents::kOldImage);
  change("replicas", 3, 60);
  agents.outcome = [](const auto&) {
    return SimulatedAgents::Outcome{std::chrono::seconds(120), true};
  };
  change("shards", 3);
  spec["replicas"] = 2;
  change("shards", 2);
  cluster.end("db-2-2", "Failed");
  agents.outcome = nullptr;
  restartWith("stowage:new");
  EXPECT_THAT(status().dump(), HasSubstr("restore spec.shards and spec.replicas"));
  spec["replicas"] = 3;
  change("shards", 3, 120);
  spec["replicas"] = 2;
  change("shards", 2, 120);
  EXPECT_EQ(differenceFromSpec(cluster), "");
}

// The new member is ready, but its `join` waits for the old agent, whose update waits for that
// join.
TEST_F(OldAgents, TheAdviceHelpsIfAMemberOfTheRemovedShardReturnsAfterItsLeave) {
  restartWith(SimulatedAgents::kOldImage);
  change("replicas", 3, 60);
  cluster.end("db-1-2", "Failed");
  change("replicas", 2, 60);
  restart();  // The new operator has to ask whether the peer's `leave` has ended.
  view.agent_image = "stowage:new";
  change("shards", 1);
  change("replicas", 3);
  restartWith("stowage:new");
  runFor(300);
  EXPECT_THAT(status().dump(), HasSubstr("if the update does not finish, restore spec.shards"));
  change("shards", 2, 120);
  change("shards", 1, 120);
  EXPECT_EQ(differenceFromSpec(cluster), "");
}

TEST_F(OldAgents, AHaltedRolloutDoesNotHideTheAdvice) {
  restartWith(SimulatedAgents::kOldImage);
  change("shards", 1);
  bad_images = {"example.test/db:2"};
  spec["template"]["spec"]["containers"][0]["image"] = "example.test/db:2";
  change("shards", 1, 700);
  EXPECT_EQ(condition("Progressing"), "False/ProgressDeadlineExceeded");
  EXPECT_THAT(status().dump(), HasSubstr("its agent is too old"));
}

TEST_F(OldAgents, AnOldAgentThatTheSpecNamesNeedsAnotherImage) {
  spec["agent"]["image"] = SimulatedAgents::kOldImage;
  change("shards", 2, 60);
  change("shards", 1);
  EXPECT_THAT(status().dump(), HasSubstr("too old; set agent.image"));
  spec["agent"]["image"] = "stowage:new";
  change("shards", 1, 60);
  EXPECT_EQ(differenceFromSpec(cluster), "");
}

TEST_F(OldAgents, TheStatusSaysIfTheUpdateStrategyWouldKeepTheOldAgents) {
  restartWith(SimulatedAgents::kOldImage);
  for (const Json& strategy :
       {Json{{"type", "OnDelete"}}, Json{{"rollingUpdate", {{"partition", 1}}}},
        Json{{"rollingUpdate", {{"shardPartition", 2}}}},
        Json{{"rollingUpdate", {{"podUpdatePolicy", "InPlaceOnly"}}}}}) {
    spec["updateStrategy"] = strategy;
    change("shards", 1);
    EXPECT_THAT(status().dump(), HasSubstr("let updateStrategy recreate all pods, and update it"))
        << strategy;
  }
  spec.erase("updateStrategy");
  restartWith("stowage:new");
  EXPECT_EQ(differenceFromSpec(cluster), "");
}

TEST_F(OldAgents, ARemovalThatHasBegunEndsWithoutARestart) {
  takeOverRemoval(true);
  runFor(120);
  EXPECT_THAT(takeRemovals(), UnorderedElementsAre("db-1-0", "db-1-1"));
  EXPECT_EQ(differenceFromSpec(cluster), "");
}

TEST_F(OldAgents, ARemovalThatHasFailedWaitsForTheRestartThatTheStatusAdvises) {
  takeOverRemoval(false);
  runFor(120);
  EXPECT_THAT(agents.started, IsEmpty());
  EXPECT_THAT(status().dump(), HasSubstr("kubectl stowage restart db -n ns"));
  restartWith("stowage:new");
  EXPECT_EQ(differenceFromSpec(cluster), "");
}

// The old agent would start the failed hook again if it were asked whether the hook has ended.
TEST_F(OldAgents, TheRevertOfARemovalWaitsForTheCommandThatTheStatusAdvises) {
  takeOverRemoval(false);
  change("shards", 2, 120);
  EXPECT_THAT(agents.started, IsEmpty());
  EXPECT_THAT(status().dump(),
              HasSubstr("kubectl annotate pod db-1-0 -n ns stowage.dev/last-hook-"));
  setRecord(nullptr);
  runFor(30);
  EXPECT_THAT(agents.emptied_shards, IsEmpty());
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

}  // namespace
}  // namespace stowage::testing
