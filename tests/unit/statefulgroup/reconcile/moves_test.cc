// Tests members that the scheduler wants to move to another node. The tests set the pod's
// MoveRequested condition in place of the scheduler.
#include <gmock/gmock.h>

#include "base/text.h"
#include "kubeapi/decode.h"
#include "kubeapi/stowage/operation.h"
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
using namespace std::chrono_literals;

void writeMoveRequest(GroupHarness& h, const std::string& pod, const char* status,
                      const Json& time) {
  Json conditions = Json::array();
  conditions.push_back(
      {{"type", "stowage.dev/MoveRequested"}, {"status", status}, {"lastTransitionTime", time}});
  for (const Json& other : h.cluster.find(Resource::kPods, pod)->at("status").at("conditions")) {
    if (other["type"] != "stowage.dev/MoveRequested") conditions.push_back(other);
  }
  h.asAnotherClient([&] {
    const Json patch = {{"status", {{"conditions", conditions}}}};
    EXPECT_TRUE(h.cluster.patch({Resource::kPods, "ns", pod}, "status", patch.dump()).ok());
  });
}

Json withHooksOfRestart() {
  return hook(hook(withClaims(), "switchover", "HTTP"), "healthGates", "HTTP");
}

class MemberMoves : public MemberHooksTest {
 protected:
  void request(const std::string& pod, base::Duration ahead = {}) {
    writeMoveRequest(*this, pod, "True", base::formatTime(clock.wallNow() + ahead));
  }
  void withdraw(const std::string& pod) {
    writeMoveRequest(*this, pod, "False", base::formatTime(clock.wallNow()));
  }
  void after(base::Duration time) {
    clock.advance(time);
    settle();
  }
  // Starts the move of the leader, db-0-1. The move then waits until the test calls electAnother().
  void beginMoveOfLeader() {
    request("db-0-1");
    settle();
    EXPECT_THAT(reason(), HasSubstr("switchover of db-0-1"));
  }
  void electAnother() {
    cluster.setRole("db-0-1", "follower");
    cluster.setRole("db-0-0", "leader");
    settle();
  }
  Json annotationsOf(const std::string& pod) {
    return cluster.find(Resource::kPods, pod)->at("metadata").at("annotations");
  }
};

TEST_F(MemberMoves, ALeaderSwitchesOverAndReturnsWithItsClaimAndRevision) {
  form(members(withHooksOfRestart()));
  const std::string revision = revisionOf("db-0-1");
  const std::string claim = uidOfClaim("data-db-0-1");
  beginMoveOfLeader();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  hanging = {"db-0-1"};
  electAnother();
  EXPECT_THAT(events.lines, Contains(HasSubstr("evicted pod db-0-1: the scheduler moves it")));
  // The evicted pod must not be marked as being recreated, because the scheduler would then reserve
  // the old node for its replacement.
  const std::string evicted = cluster.find(Resource::kPods, "db-0-1")->dump();
  EXPECT_FALSE(
      kubeapi::group::isBeingRecreated(*kubeapi::Decoder<kubeapi::Pod>().object(evicted).value()));
  hanging.clear();
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1"));
  EXPECT_THAT(std::set(hooks.asked.begin(), hooks.asked.end()),
              ElementsAre("join db-0-1", "post-restart db-0-0", "post-restart db-0-1",
                          "post-restart db-0-2", "pre-disruption db-0-1", "switchover db-0-1"));
  EXPECT_EQ(revisionOf("db-0-1"), revision);
  EXPECT_EQ(uidOfClaim("data-db-0-1"), claim);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(MemberMoves, OnlyACurrentRequestStartsAMove) {
  put(1, 3);
  const auto isIgnored = [&] {
    const int writes = cluster.writes();
    settle();
    return cluster.writes() == writes;
  };
  request("db-0-0", -60s);
  EXPECT_TRUE(isIgnored());
  request("db-0-0", 62s);
  EXPECT_TRUE(isIgnored());
  withdraw("db-0-0");
  EXPECT_TRUE(isIgnored());
  for (const Json& time : {Json(), Json("0001-01-01T00:00:00Z"), Json("9999-12-31T23:59:59Z")}) {
    writeMoveRequest(*this, "db-0-0", "True", time);
    EXPECT_TRUE(isIgnored()) << time;
  }
  request("db-0-0", 5s);
  request("db-0-2", -50s);
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-0"));
}

// The move waits although a shard of five could lose two members.
TEST_F(MemberMoves, ARequestExpiresWhileAnotherMemberIsUnavailable) {
  put(1, 5);
  unready = {"db-0-4"};
  settle();
  request("db-0-0");
  settle();
  unready.clear();
  after(60s);
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

TEST_F(MemberMoves, NothingMovesInAPausedGroup) {
  put(1, 3);
  request("db-0-0");
  put(1, 3, {{"managementPolicy", "Paused"}});
  EXPECT_THAT(takeRemovals(), IsEmpty());
  put(1, 3);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-0"));
}

TEST_F(MemberMoves, AMemberStaysIfItsShardCannotSpareIt) {
  put(1, 3, {{"consensus", {{"minHealthy", 3}}}});
  request("db-0-0");
  settle();
  EXPECT_EQ(reason(), "db-0-0 is not moved: its shard cannot spare it");
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  after(60s);
  EXPECT_EQ(reason(), "");
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

TEST_F(MemberMoves, MovesRespectMaxUnavailableShards) {
  put(2, 3);
  hanging = {"db-0-0"};
  request("db-0-0");
  request("db-1-0");
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-0"));
  hanging.clear();
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-1-0"));
}

TEST_F(MemberMoves, AMemberBelowAPartitionKeepsItsRevision) {
  put(1, 3);
  const std::string revision = revisionOf("db-0-0");
  Json next = withImage("example.test/db:2");
  next["updateStrategy"]["rollingUpdate"]["partition"] = 2;
  request("db-0-0");
  put(1, 3, next);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-0"));
  EXPECT_EQ(revisionOf("db-0-0"), revision);
}

TEST_F(MemberMoves, AnOutdatedMemberStaysWithOnDelete) {
  put(1, 3);
  Json next = withImage("example.test/db:2");
  next["updateStrategy"] = {{"type", "OnDelete"}};
  request("db-0-0");
  put(1, 3, next);
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(reason(), HasSubstr("another revision"));
}

TEST_F(MemberMoves, AMoveThatHasBegunContinuesAfterItsRequestExpires) {
  form(withHooksOfRestart());
  beginMoveOfLeader();
  after(110s);
  electAnother();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1"));
}

TEST_F(MemberMoves, AMoveThatTakesTooLongLeavesNothingBehind) {
  form(hook({}, "switchover", "PodAnnotation"));
  const Json before = annotationsOf("db-0-1");
  beginMoveOfLeader();
  after(118s);
  EXPECT_LE(pass().requeue_after, 2s);
  after(2s);
  EXPECT_EQ(annotationsOf("db-0-1"), before);
  EXPECT_FALSE(status()["shards"][0].contains("inFlight"));
  EXPECT_EQ(condition("Progressing"), "False/Idle");
  electAnother();
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

TEST_F(MemberMoves, AWithdrawnMoveLeavesNothingBehind) {
  form(withHooksOfRestart());
  const Json before = annotationsOf("db-0-1");
  beginMoveOfLeader();
  withdraw("db-0-1");
  electAnother();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(annotationsOf("db-0-1"), before);
}

// The hook's first call renews the request, and its second call withdraws it. There is a second
// call because any change to the pod makes the operator plan again.
TEST_F(MemberMoves, AWithdrawalWhileTheAgentAnswersPreventsTheEviction) {
  form(withHooksOfRestart());
  request("db-0-0");
  int calls = 0;
  hooks.answer = [&](const HookRequest& asked) {
    if (asked.verb == statefulgroup::HookVerb::kPostRestart) return HookAnswer();
    writeMoveRequest(*this, "db-0-0", ++calls == 1 ? "True" : "False",
                     base::formatTime(clock.wallNow()));
    return HookAnswer();
  };
  settle();
  EXPECT_EQ(calls, 2);
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

TEST_F(MemberMoves, ALaterRequestIsANewOperationForTheAgents) {
  form(withHooksOfRestart());
  beginMoveOfLeader();
  const Json first = annotationsOf("db-0-1").at("stowage.dev/operation");
  clock.advance(1h);
  beginMoveOfLeader();
  EXPECT_NE(annotationsOf("db-0-1").at("stowage.dev/operation"), first);
}

TEST_F(MemberMoves, AnUpdateTakesOverAMove) {
  form(hook({}, "switchover", "HTTP"));
  beginMoveOfLeader();
  put(1, 3, hook(withImage("example.test/db:2"), "switchover", "HTTP"));
  after(1h);
  electAnother();
  EXPECT_THAT(takeRemovals(), Contains("db-0-1").Times(1));
  EXPECT_EQ(status()["updateRevision"], revisionOf("db-0-1"));
}

// A pod is routed if the chart's admission policy has set its schedulerName.
TEST_F(MemberMoves, ARoutedPodIsNotOutdatedAndIsUpdatedInPlace) {
  cluster.injection = [](Json& pod) {
    pod["spec"]["schedulerName"] = "routed";
    pod["metadata"]["annotations"]["stowage.dev/routed"] = "true";
  };
  put(1, 3);
  put(1, 3, withImage("example.test/db:2", "InPlaceIfPossible"));
  cluster.injection = nullptr;  // the scheduler is down
  put(1, 3, withImage("example.test/db:3", "InPlaceIfPossible"));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(annotationsOf("db-0-0")["stowage.dev/routed"], "true");
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// Moves the leader, and crashes the operator after `writes` writes. Returns false if the move
// completed before the crash.
bool moveLeaderWithCrash(int writes, base::Duration downtime) {
  SCOPED_TRACE(writes);
  GroupHarness h;
  h.putWithRoles({"follower", "leader", "follower"}, withHooksOfRestart());
  h.hooks.answer = [&](const HookRequest& request) {
    if (request.verb == HookVerb::kSwitchover) {
      h.cluster.setRole("db-0-1", "follower");
      h.cluster.setRole("db-0-0", "leader");
    }
    return HookAnswer();
  };
  const std::string uid = h.uidOf("db-0-1");
  writeMoveRequest(h, "db-0-1", "True", base::formatTime(h.clock.wallNow()));
  h.cluster.crashAfter(writes);
  try {
    h.settle();
    return false;
  } catch (const OperatorCrash&) {
    h.cluster.crashAfter(std::nullopt);
  }
  const bool moves =
      downtime < 1min || h.uidOf("db-0-1") != uid || h.cluster.isTerminating("db-0-1");
  h.clock.advance(downtime);
  h.restart();
  h.settle();
  EXPECT_EQ(h.takeRemovals(), std::vector<std::string>(moves ? 1 : 0, "db-0-1"));
  EXPECT_EQ(h.condition("Ready"), "True/AllReady");
  const Json& left = h.cluster.find(Resource::kPods, "db-0-1")->at("metadata").at("annotations");
  EXPECT_FALSE(left.contains("stowage.dev/operation") || left.contains("stowage.dev/switchover"));
  return true;
}

TEST_F(MemberMoves, AMoveResumesAfterACrashUnlessTheOperatorWasDownTooLong) {
  for (const base::Duration downtime : {15s, 120s}) {
    int writes = 0;
    while (!HasFailure() && moveLeaderWithCrash(writes, downtime)) ++writes;
    EXPECT_GT(writes, 4);  // two annotations, the eviction, the new pod and the status
  }
}

}  // namespace
}  // namespace stowage::testing
