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

TEST_F(CatchingUp, ADrainAndReadyWaitForTheMember) {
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

TEST_F(CatchingUp, FiveMembersSpareTwoAndNotThree) {
  for (const char* field : {"healthGates", "membership"}) {
    put(1, 5, hook(withClaims(), field, "HTTP"));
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

TEST_F(CatchingUp, ARecordWithoutARunHoldsForThePresentOne) {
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

TEST_F(CatchingUp, PodsFromBeforeTheHookBlockNoDrain) {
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
