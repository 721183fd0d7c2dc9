// A member that has not joined or caught up counts as unavailable, although its pod is ready.
#include <gmock/gmock.h>

#include "unit/statefulgroup/reconcile/hooks_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::HookAnswer;
using statefulgroup::HookRequest;
using statefulgroup::HookVerb;
using statefulgroup::Resource;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

class CatchingUp : public MemberHooksTest {
 protected:
  CatchingUp() {
    hooks.answer = [this](const HookRequest& request) -> HookAnswer {
      const bool starts = request.verb == HookVerb::kJoin || request.verb == HookVerb::kPostRestart;
      if (!starts || !lagging_.contains(request.subject.meta.name.str())) return {};
      return {HookAnswer::Kind::kWorking, "behind"};
    };
  }
  static Json gates(Json more = Json::object()) {
    return hook(std::move(more), "healthGates", "HTTP");
  }
  void drainAndReturnBehind(const std::string& pod) {
    lagging_.insert(pod);
    cluster.drain(pod);
    ASSERT_TRUE(cluster.isTerminating(pod));
    settle();
  }
  void catchUp() {
    lagging_.clear();
    settle();
  }

  std::set<std::string> lagging_;
};

TEST_F(CatchingUp, DrainsAndTheReadyConditionWaitUntilTheMemberCatchesUp) {
  put(1, 3, gates());
  drainAndReturnBehind("db-0-2");
  EXPECT_FALSE(cluster.mayBeEvicted("db-0-1"));
  EXPECT_EQ(condition("Ready"), "False/Progressing");
  EXPECT_EQ(status()["readyReplicas"], 3);
  EXPECT_EQ(status()["availableReplicas"], 2);
  catchUp();
  EXPECT_TRUE(cluster.mayBeEvicted("db-0-1"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(CatchingUp, ACordonChecksTheShardAtOnceAndThenEveryFewSeconds) {
  put(1, 3, gates());
  hooks.asked.clear();
  view.nodes["node-of-db-0-1"].unschedulable = true;
  const controlloop::ReconcileResult result = pass();
  EXPECT_THAT(hooks.asked, ::testing::SizeIs(3));
  EXPECT_EQ(result.requeue_after, std::chrono::seconds(3));
  hooks.is_out_of_sync = [](const std::string& pod) { return pod == "db-0-2"; };
  clock.advance(result.requeue_after);
  settle();
  EXPECT_FALSE(cluster.mayBeEvicted("db-0-1"));
  hooks.is_out_of_sync = nullptr;
  view.nodes.clear();
  clock.advance(std::chrono::seconds(5));
  settle();
  EXPECT_GT(pass().requeue_after, std::chrono::seconds(10));
}

TEST_F(CatchingUp, ADrainIsRefusedWhileOneOfFiveMembersIsBehind) {
  put(1, 5, gates());
  drainAndReturnBehind("db-0-4");
  EXPECT_FALSE(cluster.mayBeEvicted("db-0-3"));
  catchUp();
  EXPECT_TRUE(cluster.mayBeEvicted("db-0-3"));
}

TEST_F(CatchingUp, WithMinAvailableADrainIsRefusedWhileTwoOfFiveMembersAreBehind) {
  const Json majority = {{"disruption", {{"budget", "MinAvailable"}, {"minAvailable", 3}}}};
  for (const char* field : {"healthGates", "membership"}) {
    put(1, 5, hook(withClaims(majority), field, "HTTP"));
    drainAndReturnBehind("db-0-4");
    drainAndReturnBehind("db-0-3");
    EXPECT_FALSE(cluster.mayBeEvicted("db-0-2")) << field;
    catchUp();
    EXPECT_EQ(minAvailable(), 3) << field;
  }
}

TEST_F(CatchingUp, TheBudgetRisesBeforeThePodIsReady) {
  put(1, 3, gates());
  unready = {"db-0-2"};
  drainAndReturnBehind("db-0-2");
  EXPECT_TRUE(cluster.mayBeEvicted("db-0-2")) << "a pod that is not ready must not block a drain";
  cluster.setReady("db-0-2", true);
  EXPECT_FALSE(cluster.mayBeEvicted("db-0-1"));
}

TEST_F(CatchingUp, AMemberIsAskedAgainAfterItsContainersHaveCrashed) {
  put(1, 3, gates());
  lagging_ = {"db-0-1"};
  cluster.crash("db-0-1");
  settle();
  EXPECT_FALSE(cluster.mayBeEvicted("db-0-2"));
  EXPECT_EQ(condition("Ready"), "False/Progressing");
  put(1, 3, gates(withImage("example.test/db:2")));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1"));
  catchUp();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// The caught-up-run annotation records which run of the pod's containers has caught up.
TEST_F(CatchingUp, ACaughtUpAnnotationWithoutARunIdAppliesToTheCurrentContainers) {
  put(1, 3, gates());
  asAnotherClient([&] {
    cluster.patch({Resource::kPods, "ns", "db-0-1"}, "",
                  R"({"metadata":{"annotations":{"stowage.dev/caught-up-run":null}}})");
  });
  hooks.asked.clear();
  lagging_ = {"db-0-1"};
  restart();
  settle();
  EXPECT_THAT(hooks.asked, IsEmpty());
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  cluster.crash("db-0-1");
  settle();
  EXPECT_EQ(condition("Ready"), "False/Progressing");
}

TEST_F(CatchingUp, AnUpdateDoesNotRelyOnAMemberThatHasFallenOutOfSync) {
  put(1, 3, gates());
  cluster.mark("db-0-1", kOutOfSync, true);
  hooks.asked.clear();
  put(1, 3, gates(withImage("example.test/db:2")));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1", "db-0-2", "db-0-0"));
  EXPECT_THAT(hooks.asked, ::testing::Contains("pre-disruption db-0-1"));
  EXPECT_THAT(
      events.lines,
      ::testing::Contains("Warning MemberFellBehind db-0-1 is not in sync: the link is down"));
}

TEST_F(CatchingUp, AnUpdateDoesNotRelyOnAMemberWhoseAgentDoesNotAnswer) {
  put(1, 3, gates());
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    if (request.agent.meta.name != "db-0-1") return {};
    return {HookAnswer::Kind::kFailed, "timeout"};
  };
  put(1, 3, gates(withImage("example.test/db:2")));
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

TEST_F(CatchingUp, AnUpdateProceedsWhenAgentsFinishAtDifferentTimes) {
  put(1, 3, gates());
  std::map<std::string, int> calls;
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    if (request.verb != HookVerb::kPostRestart) return {};
    const int needed = request.subject.meta.name == "db-0-0" ? 2 : 3;
    return {++calls[request.operation_id] < needed ? HookAnswer::Kind::kWorking
                                                   : HookAnswer::Kind::kDone,
            "running"};
  };
  put(1, 3, gates(withImage("example.test/db:2")));
  EXPECT_THAT(takeRemovals(), ::testing::Contains("db-0-2"));
}

TEST_F(CatchingUp, AMemberThatFallsOutOfSyncBlocksDrainsWithoutAnyEvent) {
  put(1, 3, gates());
  cluster.mark("db-0-1", kOutOfSync, true);
  clock.advance(pass().requeue_after);
  settle();
  EXPECT_FALSE(cluster.mayBeEvicted("db-0-2"));
  EXPECT_EQ(condition("Ready"), "False/Progressing");
  restart();
  settle();
  EXPECT_FALSE(cluster.mayBeEvicted("db-0-2"));
  cluster.mark("db-0-1", kOutOfSync, false);
  settle();
  EXPECT_TRUE(cluster.mayBeEvicted("db-0-2"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(CatchingUp, AMemberThatKeepsAnsweringInProgressIsBehind) {
  put(1, 3, gates());
  lagging_ = {"db-0-1"};
  clock.advance(pass().requeue_after);
  pass();
  EXPECT_TRUE(cluster.mayBeEvicted("db-0-2"));
  settle();
  EXPECT_FALSE(cluster.mayBeEvicted("db-0-2"));
}

TEST_F(CatchingUp, UnreachableAgentsDoNotBlockDrains) {
  put(1, 3, gates());
  hooks.answer = [](const HookRequest&) {
    return HookAnswer{HookAnswer::Kind::kFailed, "timeout"};
  };
  hooks.asked.clear();
  clock.advance(pass().requeue_after);
  settle();
  EXPECT_THAT(hooks.asked, ::testing::SizeIs(3));
  EXPECT_TRUE(cluster.mayBeEvicted("db-0-2"));
}

TEST_F(CatchingUp, AVoterThatRestartsAsALearnerJoinsOnceMore) {
  std::vector<std::string> joins;
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    if (request.subject.meta.name == "db-0-2") joins.push_back(request.operation_id);
    return {};
  };
  form(members());
  cluster.crash("db-0-2");
  settle();
  ASSERT_THAT(joins, ::testing::SizeIs(1));
  unready = {"db-0-2"};
  cluster.crash("db-0-2");
  cluster.setRole("db-0-2", "learner");
  settle();
  ASSERT_THAT(joins, ::testing::SizeIs(2));
  EXPECT_NE(joins[0], joins[1]);
}

TEST_F(CatchingUp, ARestoredPodThatStartsAsALearnerJoinsOnceMore) {
  int joins = 0;
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    if (request.subject.meta.name == "db-0-2") ++joins;
    return {};
  };
  form(members());
  unready = {"db-0-2"};
  cluster.setReady("db-0-2", false);
  cluster.setRole("db-0-2", "learner");
  settle();
  ASSERT_EQ(joins, 1);
  Json patch;
  patch["metadata"]["annotations"]["stowage.dev/caught-up-run"] = "original/0";
  asAnotherClient([&] { cluster.patch({Resource::kPods, "ns", "db-0-2"}, {}, patch.dump()); });
  settle();
  EXPECT_EQ(joins, 2);
}

TEST_F(CatchingUp, PodsOlderThanTheHookDoNotBlockDrains) {
  put(1, 3);
  lagging_ = {"db-0-0", "db-0-1", "db-0-2"};
  Json next = gates(withImage("example.test/db:2"));
  next["updateStrategy"] = {{"type", "OnDelete"}};
  put(1, 3, next);
  EXPECT_TRUE(cluster.mayBeEvicted("db-0-1"));
}

TEST_F(CatchingUp, AnUpdateFixesMembersThatAllStayBehind) {
  put(1, 3, gates());
  lagging_ = {"db-0-0", "db-0-1", "db-0-2"};
  for (const std::string& pod : pods()) cluster.crash(pod);
  settle();
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    if (request.subject.containers.front().image == "example.test/db:2") return {};
    return {HookAnswer::Kind::kFailed, "broken"};
  };
  put(1, 3, gates(withImage("example.test/db:2")));
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

TEST_F(CatchingUp, OnlyTheFirstJoinsOfAShardAreABootstrap) {
  std::vector<bool> bootstraps;
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    bootstraps.push_back(request.shard.bootstrap);
    return {};
  };
  put(1, 3, members());
  ASSERT_FALSE(bootstraps.empty());
  EXPECT_TRUE(bootstraps.front());
  bootstraps.clear();
  put(1, 3, members({{"runPolicy", "Hibernated"}}));
  restart();
  put(1, 3, members());
  EXPECT_THAT(bootstraps, ElementsAre(false, false, false));
}

}  // namespace
}  // namespace stowage::testing
