// The Degraded condition becomes true when a member has been unavailable for longer than recreating
// it should take. It depends only on elapsed time, so a change of the leading operator does not
// affect it.
#include <gmock/gmock.h>

#include "testing/statefulgroup/group_harness.h"

namespace stowage::testing {
namespace {

using statefulgroup::Resource;
using std::chrono::hours;
using std::chrono::seconds;
using ::testing::Each;
using ::testing::HasSubstr;
using ::testing::Not;

class GroupDegradation : public GroupTest {
 protected:
  // Creates a group that has been serving for an hour.
  void longSince(const Json& more = Json::object()) {
    put(1, 3, more);
    clock.advance(hours(1));
    settle();
    EXPECT_EQ(condition("Degraded"), "False/AsWanted");
  }
  void fails(const std::string& pod) {
    unready.insert(pod);
    cluster.setReady(pod, false);
  }
  // Advances the clock by `time`. Reconciles at the start, and then only at the requeue times that
  // the operator returns. Returns the Degraded condition after each reconcile.
  std::vector<std::string> lookOnFor(base::Duration time) {
    std::vector<std::string> said;
    const base::SteadyTime end = clock.now() + time;
    while (true) {
      const controlloop::ReconcileResult outcome = pass();
      said.push_back(condition("Degraded"));
      const auto next = outcome.kind == controlloop::ReconcileResult::Kind::kRequeueAfter
                            ? clock.now() + outcome.requeue_after
                            : base::SteadyTime::max();
      if (next > end) break;
      clock.advance(next - clock.now());
    }
    clock.advance(end - clock.now());
    return said;
  }
};

TEST_F(GroupDegradation, ARollingUpdateDoesNotDegradeTheGroup) {
  longSince();
  cluster.putGroup("db", groupSpec(1, 3, withImage("example.test/db:2")));
  std::vector<std::string> said;
  for (int i = 0; i < 60; ++i) {
    pass();
    said.push_back(condition("Degraded"));
    clock.advance(seconds(20));  // each step of the kubelet takes this long
    kubelet();
  }
  EXPECT_THAT(said, Each(HasSubstr("False/")));
  EXPECT_THAT(said, ::testing::Contains("False/WithinGrace"));
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(condition("Degraded"), "False/AsWanted");
}

TEST_F(GroupDegradation, AMemberThatStopsServingDegradesTheGroupAfterAMinute) {
  longSince();
  fails("db-0-1");
  EXPECT_THAT(lookOnFor(seconds(59)), Each("False/WithinGrace"));
  const int writes = cluster.writes();
  EXPECT_THAT(lookOnFor(seconds(2)), ::testing::Contains("True/AtQuorumFloor"));
  EXPECT_EQ(cluster.writes(), writes + 1);
  EXPECT_EQ(status()["unhealthyReplicas"][0]["pod"], "db-0-1");
  // The progress deadline passes, but this failure is not reported as a halted rollout.
  lookOnFor(hours(2));
  EXPECT_EQ(cluster.writes(), writes + 1);
  EXPECT_EQ(condition("Progressing"), "True/Healing");
  unready.clear();
  settle();
  EXPECT_EQ(condition("Degraded"), "False/AsWanted");
}

// With one of five members unavailable, the shard can still lose another.
TEST_F(GroupDegradation, TheReasonSaysWhetherTheShardCanSpareAnotherMember) {
  put(1, 5);
  clock.advance(hours(1));
  fails("db-0-1");
  lookOnFor(seconds(61));
  EXPECT_EQ(condition("Degraded"), "True/MemberUnready");
  fails("db-0-2");
  lookOnFor(seconds(61));
  EXPECT_EQ(condition("Degraded"), "True/AtQuorumFloor");
  const Json now = status();
  for (const Json& one : now["conditions"]) {
    if (one["type"] == "Degraded") {
      EXPECT_EQ(one["message"], "db-0-1 is not ready, and 1 more");
    }
  }
}

TEST_F(GroupDegradation, ARecreatedMemberHasTheDeadlineOfAnUpdate) {
  longSince();
  bad_images.insert("example.test/db:bad");
  put(1, 3, withImage("example.test/db:bad"));
  const auto said = lookOnFor(seconds(590));
  EXPECT_THAT(said, Each("False/WithinGrace"));
  lookOnFor(seconds(11));
  EXPECT_EQ(condition("Degraded"), "True/AtQuorumFloor");
}

TEST_F(GroupDegradation, ADrainedMemberHasTheDeadlineOfAnUpdate) {
  longSince();
  cluster.drain("db-0-2");
  kubelet();
  unschedulable = {"db-0-2"};
  settle();
  EXPECT_THAT(lookOnFor(seconds(590)), Each("False/WithinGrace"));
  lookOnFor(seconds(11));
  EXPECT_EQ(condition("Degraded"), "True/AtQuorumFloor");
}

// A restarted operator has no in-memory state, so it reads the times from the status.
TEST_F(GroupDegradation, NewPodsAndOperatorRestartsDoNotExtendTheGracePeriod) {
  const Json more = {{"recovery", {{"memberReadyTimeoutSeconds", 50}}}};
  longSince(more);
  takeRemovals();
  fails("db-0-2");
  const base::SteadyTime begin = clock.now();
  while (clock.now() - begin < seconds(590)) {
    pass();
    EXPECT_EQ(condition("Degraded"), "False/WithinGrace");
    kubelet();
    restart();
    clock.advance(seconds(5));
  }
  EXPECT_GT(takeRemovals().size(), 5U);
  clock.advance(seconds(11));
  pass();
  EXPECT_EQ(condition("Degraded"), "True/AtQuorumFloor");
}

TEST_F(GroupDegradation, StaysTrueUntilTheMembersAreAvailableAgain) {
  longSince();
  fails("db-0-2");
  lookOnFor(seconds(61));
  EXPECT_EQ(condition("Degraded"), "True/AtQuorumFloor");
  // The new pod has its own grace period, but the member is still unavailable.
  cluster.drain("db-0-2");
  kubelet();
  unschedulable = {"db-0-2"};
  settle();
  EXPECT_EQ(condition("Degraded"), "True/AtQuorumFloor");
  unschedulable.clear();
  unready.clear();
  settle();
  EXPECT_EQ(condition("Degraded"), "False/AsWanted");
}

TEST_F(GroupDegradation, AShorterDeadlineShortensEveryGracePeriod) {
  longSince({{"updateStrategy", {{"rollingUpdate", {{"progressDeadlineSeconds", 5}}}}}});
  fails("db-0-1");
  lookOnFor(seconds(6));
  EXPECT_EQ(condition("Degraded"), "True/AtQuorumFloor");
}

TEST_F(GroupDegradation, AGroupThatWakesDuringARolloutHasAGracePeriod) {
  put(1, 3);
  clock.advance(std::chrono::minutes(5));
  Json more = withImage("example.test/db:2");
  more["runPolicy"] = "Hibernated";
  put(1, 3, more);
  clock.advance(std::chrono::hours(8));
  more.erase("runPolicy");
  cluster.putGroup("db", groupSpec(1, 3, more));
  for (int i = 0; i < 5; ++i) pass();
  EXPECT_EQ(condition("Degraded"), "False/WithinGrace");
}

TEST_F(GroupDegradation, AFailedMemberDegradesAPausedGroupAfterAMinute) {
  longSince();
  cluster.putGroup("db", groupSpec(1, 3, {{"managementPolicy", "Paused"}}));
  cluster.drain("db-0-2");
  kubelet();
  EXPECT_THAT(lookOnFor(seconds(59)), Each("False/WithinGrace"));
  lookOnFor(seconds(2));
  EXPECT_EQ(condition("Degraded"), "True/AtQuorumFloor");
}

TEST_F(GroupDegradation, ANewGroupHasAGracePeriod) {
  unschedulable = {"db-0-0", "db-0-1", "db-0-2"};
  put(1, 3);
  EXPECT_THAT(lookOnFor(seconds(590)), Each("False/WithinGrace"));
  unschedulable.clear();
  settle();
  EXPECT_EQ(condition("Degraded"), "False/AsWanted");
}

// Neither a clock that is ahead nor an extreme timestamp may delay the condition indefinitely or
// cause an overflow.
TEST_F(GroupDegradation, ExtremeTimesInTheStatusDoNotDelayTheConditionOrOverflow) {
  longSince();
  fails("db-0-1");
  for (const char* since : {"9999-01-01T00:00:00Z", "0001-01-01T00:00:00Z"}) {
    pass();
    Json group = *cluster.find(Resource::kGroups, "db");
    group["status"]["unhealthyReplicas"][0]["since"] = since;
    group["status"]["shards"][0]["inFlight"] = {
        {"ordinal", 1}, {"operation", "Update"}, {"startTime", since}};
    cluster.replace({Resource::kGroups, "ns", "db"}, "status", group.dump());
    lookOnFor(seconds(61));
    EXPECT_EQ(condition("Degraded"), "True/AtQuorumFloor") << since;
  }
  unready.clear();
  settle();
  EXPECT_EQ(condition("Degraded"), "False/AsWanted");
  EXPECT_THAT(status()["shards"][0].dump(), Not(HasSubstr("inFlight")));
}

TEST_F(GroupDegradation, TheMessageGivesTheCommandForManualRecovery) {
  const auto message = [&] { return status()["conditions"][3].value("message", ""); };
  longSince(withClaims());
  cluster.setClaimStatus("data-db-0-1", {{"phase", "Lost"}});
  settle();
  EXPECT_THAT(message(), Not(HasSubstr("kubectl"))) << "the member still has its data";
  fails("db-0-1");
  settle();
  EXPECT_THAT(message(), HasSubstr("kubectl delete pvc data-db-0-1 -n ns --wait=false && "
                                   "kubectl stowage replace db-0-1 -n ns"));
  view.nodes["node-of-db-0-1"].state = statefulgroup::ObservedNode::State::kUnreachable;
  settle();
  EXPECT_THAT(message(), HasSubstr("if the node is off: kubectl taint node node-of-db-0-1 "));
}

// The scheduler says this of the other nodes, also if the volume's node is only cordoned or full.
TEST_F(GroupDegradation, APendingMemberShowsTheSchedulersMessageAndNoAdviceToDeleteData) {
  const std::string said =
      "0/3 nodes are available: 1 node(s) were unschedulable, 2 node(s) didn't match "
      "PersistentVolume's node affinity.";
  longSince(withClaims());
  unschedulable = {"db-0-1"};
  cluster.drain("db-0-1");
  settle();
  const Json unscheduled = {{"type", "PodScheduled"}, {"status", "False"}, {"message", said}};
  asAnotherClient([&] {
    cluster.patch({Resource::kPods, "ns", "db-0-1"}, "",
                  Json{{"status", {{"conditions", Json::array({unscheduled})}}}}.dump());
  });
  clock.advance(seconds(601));
  pass();
  EXPECT_EQ(reason(), "db-0-1 is pending: " + said);
  EXPECT_EQ(status()["conditions"][3]["message"], reason());
}

}  // namespace
}  // namespace stowage::testing
