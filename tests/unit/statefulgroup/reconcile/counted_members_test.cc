// Tests which members count towards the PodDisruptionBudget and the quorum during a scale-in,
// including when the agents' leave hook fails.
#include <gmock/gmock.h>

#include <map>
#include <string>

#include "unit/statefulgroup/reconcile/hooks_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::HookAnswer;
using statefulgroup::HookRequest;
using statefulgroup::HookVerb;
using statefulgroup::Resource;
using std::chrono::minutes;
using std::chrono::seconds;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;
using ::testing::StartsWith;

class CountedMembers : public MemberHooksTest {
 protected:
  // Makes the leave hook fail on every agent whose pod runs example.test/db:1.
  void lettingNobodyGo(HookAnswer::Kind how = HookAnswer::Kind::kFailed) {
    hooks.answer = [=, this](const HookRequest& request) -> HookAnswer {
      const Json& pod = *cluster.find(Resource::kPods, request.agent.meta.name.str());
      const bool first = pod["spec"]["containers"][0]["image"] == "example.test/db:1";
      return request.verb == HookVerb::kLeave && first ? HookAnswer{how, "no"} : HookAnswer{};
    };
  }
  // Lets the hook timeout of 300 seconds expire five times.
  void waitLong() {
    for (int i = 0; i < 5; ++i) {
      clock.advance(seconds(301));
      settle();
    }
  }
};

TEST_F(CountedMembers, AMemberThatHasNotJoinedIsNoVoterForTheBudget) {
  put(1, 1, members());
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    const bool last = request.verb == HookVerb::kJoin && request.subject.meta.name == "db-0-2";
    return last ? HookAnswer{HookAnswer::Kind::kWorking, "behind"} : HookAnswer{};
  };
  put(1, 3, members());
  EXPECT_EQ(minAvailable(), 3);
  cluster.drain("db-0-0");
  EXPECT_FALSE(cluster.isTerminating("db-0-0"));
  hooks.answer = nullptr;
  settle();
  EXPECT_EQ(minAvailable(), 2);
}

// The member is ready and has joined, but the hook can take its vote away at any moment.
TEST_F(CountedMembers, AMemberThatIsWantedAgainIsNoVoterForTheBudgetWhileLeaveRuns) {
  put(1, 3, members());
  lettingNobodyGo(HookAnswer::Kind::kWorking);
  put(1, 2, members());
  put(1, 3, members());
  EXPECT_EQ(minAvailable(), 3);
  lettingNobodyGo(HookAnswer::Kind::kRefused);
  waitLong();
  EXPECT_EQ(minAvailable(), 2) << reason();
}

// Two pods are gone, so the PodDisruptionBudget already requires all remaining pods.
TEST_F(CountedMembers, AnInPlaceUpdateFixesAgentsThatDoNotRemoveAbsentMembers) {
  put(1, 7, members());
  lettingNobodyGo();
  cluster.drain("db-0-6");
  cluster.drain("db-0-5");
  put(1, 5, members());
  clock.advance(seconds(301));
  put(1, 5, members(withImage("example.test/db:2", "InPlaceIfPossible")));
  waitLong();
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

TEST_F(CountedMembers, AnInPlaceUpdateAndARemovalDoNotBlockEachOther) {
  put(1, 5, members());
  lettingNobodyGo();
  put(1, 1, members());
  clock.advance(seconds(301));
  put(1, 1, members(withImage("example.test/db:2", "InPlaceIfPossible")));
  waitLong();
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

TEST_F(CountedMembers, AMemberWhoseRemovalWasRefusedStaysAfterScalingBackOut) {
  put(1, 5, members());
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    return request.verb == HookVerb::kLeave
               ? HookAnswer{HookAnswer::Kind::kRefused, "five copies need five members"}
               : HookAnswer{};
  };
  put(1, 3, members());
  clock.advance(seconds(301));
  settle();
  put(1, 5, members(withImage("example.test/db:2")));
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

TEST_F(CountedMembers, AnUpdateFixesAgentsWhileOneMemberIsDrainedAndAnotherIsLeaving) {
  put(1, 5, members());
  lettingNobodyGo();
  cluster.drain("db-0-4");
  put(1, 3, members());
  clock.advance(seconds(301));
  settle();
  put(1, 3, members(withImage("example.test/db:2")));
  waitLong();
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

TEST_F(CountedMembers, AMemberNeededForTheQuorumIsRecreatedWhileAnotherIsUnschedulable) {
  put(1, 5, members());
  put(1, 5, members({{"runPolicy", "Hibernated"}}));
  unschedulable = {"db-0-1"};
  hooks.answer = [this](const HookRequest& request) -> HookAnswer {
    int ready = 0;
    for (const std::string& pod : pods()) ready += cluster.isReady(pod) ? 1 : 0;
    return request.verb == HookVerb::kLeave && ready < 3
               ? HookAnswer{HookAnswer::Kind::kFailed, "no leader"}
               : HookAnswer{};
  };
  put(1, 3, members());
  clock.advance(minutes(2));
  settle();
  EXPECT_EQ(condition("Available"), "True/QuorumHeld") << reason();
}

TEST_F(CountedMembers, AbsentMembersCountTowardsTheQuorumEvenWithoutClaims) {
  put(1, 5);
  statefulgroup::Answer down;
  down.code = base::Code::kUnavailable;
  cluster.no_pods = down;
  cluster.end("db-0-0", "Failed");
  cluster.end("db-0-1", "Failed");
  settle();
  takeRemovals();
  clock.advance(minutes(2));
  put(1, 3);
  EXPECT_THAT(takeRemovals(), IsEmpty());
  cluster.no_pods.reset();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

// The agents refuse the update until the member has left, so the operator must keep calling the
// leave hook while the update waits.
TEST_F(CountedMembers, ALeavingMemberIsAskedAgainWhileAnUpdateIsRefused) {
  bool left = false;
  const Json more = hook(members(), "healthGates", "HTTP");
  put(1, 5, more);
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    if (request.verb == HookVerb::kLeave && !left)
      return {HookAnswer::Kind::kWorking, "moving data"};
    if (request.verb == HookVerb::kPreDisruption && !request.leaving && pods().size() > 3)
      return {HookAnswer::Kind::kRefused, "a member is leaving"};
    return {};
  };
  Json next = more;
  next.update(withImage("example.test/db:2"));
  put(1, 3, next);
  clock.advance(seconds(301));
  settle();
  left = true;
  waitLong();
  EXPECT_THAT(pods(), SizeIs(3)) << reason();
}

TEST_F(CountedMembers, AnUpdateFixesAgentsThatHaveRefusedForHours) {
  put(1, 5, members());
  lettingNobodyGo();
  put(1, 3, members());
  clock.advance(std::chrono::hours(11));
  settle();
  put(1, 3, members(withImage("example.test/db:2")));
  for (int i = 0; i < 4; ++i) waitLong();
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

// The pre-disruption hook of an update may take longer than the operator waits for leaving members.
TEST_F(CountedMembers, ASlowUpdateCompletesWhileMembersAreLeaving) {
  const Json more = hook(members(), "healthGates", "HTTP");
  put(1, 5, more);
  std::map<std::string, base::WallTime> asked;
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    const Json& pod = *cluster.find(Resource::kPods, request.agent.meta.name.str());
    const bool first = pod["spec"]["containers"][0]["image"] == "example.test/db:1";
    if (request.verb == HookVerb::kLeave && first) return {HookAnswer::Kind::kFailed, "no"};
    if (request.verb != HookVerb::kPreDisruption || request.leaving) return {};
    const auto since = asked.emplace(request.operation_id, clock.wallNow()).first->second;
    if (clock.wallNow() - since >= seconds(400)) return {};
    return {HookAnswer::Kind::kWorking, "catching up"};
  };
  put(1, 3, more);
  clock.advance(seconds(301));
  Json next = more;
  next.update(withImage("example.test/db:2"));
  put(1, 3, next);
  for (int i = 0; i < 300 && condition("Ready") != "True/AllReady"; ++i) {
    clock.advance(seconds(60));
    settle();
  }
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

// A pod's annotation holds only one hook request at a time.
TEST_F(CountedMembers, AMemberWhoseRemovalWasRefusedByAnnotationStaysAfterScalingBackOut) {
  const Json more = hook(Json::object(), "membership", "PodAnnotation");
  for (const int replicas : {5, 3, 5}) {
    cluster.putGroup("db", groupSpec(1, replicas, more));
    for (int i = 0; i < 40; ++i) {
      pass();
      answerByAnnotation("refused");
      kubelet();
    }
  }
  EXPECT_EQ(textAt(*cluster.find(Resource::kPods, "db-0-4"),
                   "/metadata/annotations/stowage.dev~1operation"),
            "");
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

TEST_F(CountedMembers, AMemberThatLeftByAnnotationDoesNotReturnWithItsOldData) {
  const Json more =
      hook(withClaims({{"persistentVolumeClaimRetentionPolicy", {{"whenScaled", "Delete"}}}}),
           "membership", "PodAnnotation");
  const auto run = [&](int replicas, bool answers) {
    cluster.putGroup("db", groupSpec(1, replicas, more));
    for (int i = 0; i < 40; ++i) {
      pass();
      if (answers) answerByAnnotation();
      kubelet();
    }
  };
  run(5, true);
  run(3, false);
  run(5, true);
  EXPECT_EQ(uidOf("db-0-4"), "");
  EXPECT_THAT(reason(), ::testing::HasSubstr("data-db-0-4 belongs to a former member"));
  asAnotherClient([&] { cluster.remove({Resource::kClaims, "ns", "data-db-0-4"}, {}); });
  run(5, true);
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

TEST_F(CountedMembers, ARefusalForOneAbsentMemberDoesNotDelayTheOthers) {
  put(1, 7, members());
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    const bool refused = request.verb == HookVerb::kLeave && request.subject.meta.name == "db-0-6";
    return refused ? HookAnswer{HookAnswer::Kind::kRefused, "not this one"} : HookAnswer{};
  };
  cluster.drain("db-0-6");
  cluster.drain("db-0-5");
  put(1, 5, members());
  waitLong();
  const Json* claim = cluster.find(Resource::kClaims, "data-db-0-5");
  ASSERT_NE(claim, nullptr);
  EXPECT_THAT(textAt(*claim, "/metadata/annotations/stowage.dev~1quarantined"),
              Not(StartsWith("leaving")));
}

// The group is hibernating. The user may end the hibernation before the last pod is deleted, so the
// remaining pods still need their budget.
TEST_F(CountedMembers, TheBudgetStaysUntilTheLastPodIsDeleted) {
  put(1, 3);
  cluster.putGroup("db", groupSpec(1, 3, {{"runPolicy", "Hibernated"}}));
  view.sync(cluster);
  cluster.putGroup("db", groupSpec(1, 3));
  passOnOldCaches();
  EXPECT_EQ(minAvailable(), 2);
}

TEST_F(CountedMembers, AnInPlaceUpdateFixesAgentsWhileALeavingMemberIsUnavailable) {
  put(1, 5, members());
  lettingNobodyGo();
  unready = {"db-0-4"};
  settle();
  put(1, 3, members());
  clock.advance(seconds(301));
  put(1, 3, members(withImage("example.test/db:2", "InPlaceIfPossible")));
  waitLong();
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

// Agents that move data before a member leaves may need the new replica count, which they read from
// a pod annotation.
TEST_F(CountedMembers, MetadataIsUpdatedWhileAMemberLeaves) {
  put(1, 5, members());
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    return request.verb == HookVerb::kLeave ? HookAnswer{HookAnswer::Kind::kWorking, "moving data"}
                                            : HookAnswer{};
  };
  put(1, 3, members());
  Json more = members(withImage("example.test/db:1", "InPlaceIfPossible"));
  more["template"]["metadata"]["labels"]["team"] = "a";
  put(1, 3, more);
  const Json& pod = *cluster.find(Resource::kPods, "db-0-0");
  EXPECT_EQ(pod["metadata"]["labels"].value("team", ""), "a");
  EXPECT_EQ(pod["metadata"]["annotations"].value("stowage.dev/replicas", ""), "3");
}

// The record on the pod says that it must be recreated. A scale-in would clear that record, so the
// operator writes it only after the scale-in has ended.
TEST_F(CountedMembers, ARefusedInPlaceUpdateIsRecordedOnce) {
  put(1, 5, members());
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    return request.verb == HookVerb::kLeave ? HookAnswer{HookAnswer::Kind::kWorking, "moving data"}
                                            : HookAnswer{};
  };
  put(1, 3, members());
  cluster.admission = [](const Json& pod) {
    return pod["metadata"].contains("uid") ? std::string("no") : std::string();
  };
  Json more = members(withImage("example.test/db:1", "InPlaceIfPossible"));
  more["template"]["spec"]["tolerations"] = Json::array({{{"key", "x"}, {"operator", "Exists"}}});
  std::map<std::string, int> records;
  cluster.on_write = [&records, judge = cluster.on_write](
                         const std::string& verb, const SimulatedCluster::Key& object,
                         const Json& body, const SimulatedCluster& before) {
    judge(verb, object, body, before);
    if (!textAt(body, "/metadata/annotations/stowage.dev~1operation").empty())
      ++records[object.second];
  };
  put(1, 3, more);  // fails the test if the operator never stops writing
  EXPECT_THAT(events.lines, ::testing::Contains(StartsWith("Warning FailedUpdate pod db-0-0")));
  EXPECT_THAT(records, IsEmpty());
  hooks.answer = nullptr;
  settle();
  for (const char* pod : {"db-0-0", "db-0-1", "db-0-2"}) EXPECT_EQ(records[pod], 1) << pod;
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

// Most members are available, but only two of the four voters. The surplus member counts as one.
TEST_F(CountedMembers, MembersWithoutAVoteDoNotHelpAnEndedMemberToLeave) {
  const Json more = members({{"consensus", {{"type", "Quorum"}, {"voters", 3}}}});
  put(1, 6, more);
  cluster.end("db-0-1", "Failed");
  cluster.end("db-0-5", "Failed");
  put(1, 5, more);
  EXPECT_THAT(pods(), SizeIs(5)) << reason();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

}  // namespace
}  // namespace stowage::testing
