// Tests quorums that could spare several members. By default only one available member is disrupted
// at a time, while repairs and conditions depend on the majority alone.
#include <gmock/gmock.h>

#include <chrono>
#include <set>
#include <string>

#include "unit/statefulgroup/reconcile/hooks_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::HookAnswer;
using statefulgroup::HookRequest;
using statefulgroup::HookVerb;
using statefulgroup::Resource;
using ::testing::IsEmpty;
using ::testing::UnorderedElementsAreArray;

class OneAtATime : public MemberHooksTest, public ::testing::WithParamInterface<int> {
 protected:
  static std::string nameOf(int ordinal) { return "db-0-" + std::to_string(ordinal); }
  // Returns the largest minority, beginning at the ordinal `first`.
  std::set<std::string> minorityFrom(int first) const {
    std::set<std::string> names;
    for (int i = 0; i < size / 2; ++i) names.insert(nameOf(first + i));
    return names;
  }
  void runFor(int minutes) {
    for (int i = 0; i < minutes; ++i) {
      clock.advance(std::chrono::minutes(1));
      settle();
    }
  }
  void breakPods(const std::set<std::string>& names) {
    runFor(1);
    unready = names;
    settle();
  }

  const int size = GetParam();
  const int majority = (size / 2) + 1;
};

INSTANTIATE_TEST_SUITE_P(Voters, OneAtATime, ::testing::Values(5, 7));

TEST_P(OneAtATime, ASecondEvictionWaitsForTheFirstMember) {
  put(1, size);
  unschedulable = {"db-0-0"};
  cluster.drain("db-0-0");
  ASSERT_TRUE(cluster.isTerminating("db-0-0"));
  EXPECT_FALSE(cluster.mayBeEvicted("db-0-1"));
  settle();
  EXPECT_FALSE(cluster.mayBeEvicted("db-0-1"));
  unschedulable.clear();
  settle();
  EXPECT_TRUE(cluster.mayBeEvicted("db-0-1"));
}

TEST_P(OneAtATime, BudgetMinAvailableAllowsAllButAMajority) {
  put(1, size, {{"disruption", {{"budget", "MinAvailable"}, {"minAvailable", 1}}}});
  EXPECT_EQ(minAvailable(), majority);
  breakPods({"db-0-0"});
  EXPECT_TRUE(cluster.mayBeEvicted("db-0-1"));
}

// The caches still show all members as available when the operator plans the update.
TEST_P(OneAtATime, WithoutABudgetTheOperatorNoticesAFailureJustBeforeItDeletesAPod) {
  Json more = {{"disruption", {{"budget", "None"}}}};
  put(1, size, more);
  more.update(withImage("example.test/db:2"));
  cluster.putGroup("db", groupSpec(1, size, more));
  pass();  // This only creates the revision.
  view.sync(cluster);
  cluster.setReady("db-0-0", false);
  passOnOldCaches();
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

TEST_P(OneAtATime, ConditionsDependOnTheMajority) {
  put(1, size);
  breakPods({"db-0-0"});
  runFor(2);
  EXPECT_EQ(condition("Degraded"), "True/MemberUnready");
  breakPods(minorityFrom(0));
  runFor(2);
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
  EXPECT_EQ(condition("Degraded"), "True/AtQuorumFloor");
  EXPECT_EQ(status()["shards"][0]["minHealthy"], majority);
}

TEST_P(OneAtATime, BrokenPodsCanBeDrainedWhileAMajorityIsAvailable) {
  for (const Json& more : {Json::object(), hook(members(), "healthGates", "HTTP")}) {
    unready.clear();
    put(1, size, more);
    breakPods(minorityFrom(0));
    for (const std::string& pod : pods())
      EXPECT_EQ(cluster.mayBeEvicted(pod), unready.contains(pod)) << pod;
    // A member that recovers allows no eviction, even before the operator has seen it.
    cluster.setReady("db-0-0", true);
    EXPECT_FALSE(cluster.mayBeEvicted(nameOf(size - 1)));
    unready.insert(nameOf(size - 1));
    settle();
    for (const std::string& pod : pods()) EXPECT_FALSE(cluster.mayBeEvicted(pod)) << pod;
  }
}

TEST_P(OneAtATime, ANewTemplateRepairsAMinority) {
  put(1, size);
  breakPods(minorityFrom(0));
  runFor(2);
  put(1, size, withImage("example.test/db:2"));
  EXPECT_THAT(takeRemovals(), UnorderedElementsAreArray(unready));
  unready.clear();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

TEST_P(OneAtATime, ARollbackRepairsAMinority) {
  put(1, size);
  Json canary = withImage("example.test/db:2");
  canary["updateStrategy"]["rollingUpdate"]["partition"] = majority;
  put(1, size, canary);
  takeRemovals();
  bad_images = {"example.test/db:2"};
  runFor(2);
  put(1, size);
  runFor(2);
  EXPECT_THAT(takeRemovals(), UnorderedElementsAreArray(minorityFrom(majority)));
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

TEST_P(OneAtATime, TheLostVolumesOfAMinorityAreReplaced) {
  put(1, size,
      members({{"recovery", {{"volumeLoss", "Replace"}, {"maxReplacementsPerShard", size / 2}}},
               {"persistentVolumeClaimRetentionPolicy", {{"whenReplaced", "Delete"}}}}));
  unschedulable = minorityFrom(0);
  std::set<std::string> lost;
  for (const std::string& pod : unschedulable) {
    lost.insert(uidOfClaim("data-" + pod));
    cluster.bindClaim("data-" + pod, "volume-of-" + pod);
    cluster.setClaimStatus("data-" + pod, {{"phase", "Lost"}});
    cluster.end(pod, "Failed");
  }
  runFor(2);
  for (const std::string& pod : unschedulable)
    EXPECT_FALSE(lost.contains(uidOfClaim("data-" + pod))) << pod << ": " << reason();
}

TEST_P(OneAtATime, AScaleInRemovesABrokenMinority) {
  put(1, size, members());
  breakPods(minorityFrom(majority));
  put(1, 3, members());
  EXPECT_EQ(pods().size(), 3U);
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

TEST_P(OneAtATime, AScaleInFreesNodesForMembersThatFindNone) {
  put(1, size, members());
  unschedulable = minorityFrom(0);
  unschedulable.erase("db-0-0");
  for (const std::string& pod : unschedulable) cluster.end(pod, "Failed");
  breakPods({nameOf(size - 1)});
  put(1, size - 2, members());
  EXPECT_EQ(cluster.find(Resource::kPods, nameOf(size - 2)), nullptr) << reason();
}

TEST_P(OneAtATime, AnUpdateFixesTheAgentsThatCannotRemoveABrokenMember) {
  put(1, size, members());
  hooks.answer = [](const HookRequest& request) {
    const bool fails = request.verb == HookVerb::kLeave &&
                       request.agent.containers.front().image != "example.test/db:2";
    return fails ? HookAnswer{HookAnswer::Kind::kFailed, "broken"} : HookAnswer{};
  };
  breakPods({nameOf(size - 1)});
  put(1, size - 2, members());
  put(1, size - 2, members(withImage("example.test/db:2")));
  runFor(30);
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

// Version 1 has no agent, and the agent of version 2 joins but never catches up.
TEST_P(OneAtATime, AnUpdateReplacesMissingAndBrokenAgents) {
  put(1, size, withClaims());
  hooks.answer = [](const HookRequest& request) {
    const bool fails =
        request.agent.containers.front().image == "example.test/db:1" || isAfterUpdate(request);
    return fails ? HookAnswer{HookAnswer::Kind::kFailed, "broken"} : HookAnswer{};
  };
  for (const char* image : {"example.test/db:2", "example.test/db:3"}) {
    put(1, size, hook(members(withImage(image)), "healthGates", "HTTP"));
    runFor(2);
  }
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

TEST_P(OneAtATime, NewMembersJoinOneByOneWhileAMajorityIsAvailable) {
  put(1, size, members());
  breakPods(minorityFrom(0));
  hooks.answer = [](const HookRequest&) { return HookAnswer{HookAnswer::Kind::kWorking, {}}; };
  cluster.putGroup("db", groupSpec(1, size + 2, members()));
  pass();
  EXPECT_EQ(static_cast<int>(pods().size()), size + 1);
}

}  // namespace
}  // namespace stowage::testing
