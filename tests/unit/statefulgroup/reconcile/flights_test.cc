// Tests status.shards[].inFlight, which tracks an operation on a member even while the member has
// no pod to carry the operation annotation. Also tests the metrics for how long operations take,
// and how long shards are at or below their minimum of available members.
#include <gmock/gmock.h>

#include "testing/statefulgroup/group_harness.h"

namespace stowage::testing {
namespace {

using statefulgroup::MinAvailableTimes;
using statefulgroup::Resource;
using std::chrono::seconds;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

class GroupFlights : public GroupTest {
 protected:
  double took(const std::string& operation, const char* result = "success") {
    return metrics.value("stowage_operation_duration_seconds",
                         "operation=" + operation + ",result=" + result);
  }
  Json flight() {
    const Json now = status();
    return now["shards"][0].value("inFlight", Json());
  }
  void passes(int count) {
    for (int i = 0; i < count; ++i) pass();
  }
};

TEST_F(GroupFlights, AnUpdateLastsUntilTheNewPodIsAvailable) {
  put(1, 3);
  cluster.putGroup("db", groupSpec(1, 3, withImage("example.test/db:2")));
  passes(3);
  const Json begun = flight();
  EXPECT_EQ(begun.value("operation", ""), "Update");
  EXPECT_EQ(begun.value("ordinal", -1), 2);
  cluster.finish("db-0-2");
  unschedulable = {"db-0-2"};
  restart();
  passes(3);
  EXPECT_EQ(flight(), begun);
  cluster.schedule("db-0-2");
  pass();
  EXPECT_EQ(flight(), begun);
  EXPECT_EQ(took("update"), 0);
  cluster.setReady("db-0-2", true);
  pass();
  EXPECT_EQ(took("update"), 1);
  unschedulable.clear();
  settle();
  EXPECT_EQ(took("update"), 3);
  EXPECT_EQ(took("update", "abandoned"), 0);
  EXPECT_TRUE(flight().is_null());
}

TEST_F(GroupFlights, RemovalsAndInPlaceUpdatesAreMeasured) {
  put(1, 5);
  put(1, 3);
  EXPECT_EQ(took("scalein"), 2);
  put(1, 3, withImage("example.test/db:2", "InPlaceIfPossible"));
  EXPECT_EQ(took("inplace"), 3);
  EXPECT_EQ(took("update"), 0);
}

// When a rollout is reverted, the operator removes the operation annotation from a pod that it has
// not updated yet.
TEST_F(GroupFlights, ARevertedOperationCountsAsAbandoned) {
  hooks.answer = [](const statefulgroup::HookRequest& request) -> statefulgroup::HookAnswer {
    if (request.verb != statefulgroup::HookVerb::kPreDisruption) return {};
    return {statefulgroup::HookAnswer::Kind::kWorking, "not now"};
  };
  const Json gates = {{"healthGates", {{"mode", "HTTP"}, {"http", {{"port", 7000}}}}}};
  put(1, 3, gates);
  Json update = withImage("example.test/db:2");
  update.update(gates);
  put(1, 3, update);
  EXPECT_EQ(flight().value("operation", ""), "Update");
  clock.advance(seconds(90));
  put(1, 3, gates);
  EXPECT_TRUE(flight().is_null());
  EXPECT_EQ(took("update", "abandoned"), 1);
  EXPECT_EQ(took("update"), 0);
}

TEST_F(GroupFlights, AMemberThatGetsANewVolumeIsReportedAsReplacing) {
  Json more = withClaims();
  more["recovery"] = {{"volumeLoss", "Replace"}};
  more["persistentVolumeClaimRetentionPolicy"] = {{"whenReplaced", "Delete"}};
  put(1, 3, more);
  for (const std::string& claim : claims()) {
    cluster.bindClaim(claim, "pv-" + claim);
    cluster.setVolume("pv-" + claim, Json::object());
  }
  cluster.setVolume("pv-data-db-0-1", nullptr);
  cluster.setClaimStatus("data-db-0-1", {{"phase", "Lost"}});
  unschedulable = {"db-0-1"};
  cluster.drain("db-0-1");
  cluster.finish("db-0-1");
  settle();
  EXPECT_THAT(events.lines, Contains(HasSubstr("ReplacementStarted")));
  EXPECT_EQ(condition("Progressing"), "True/Replacing");
  EXPECT_EQ(flight().value("operation", ""), "Replace");
  EXPECT_EQ(flight().value("ordinal", -1), 1);
  unschedulable.clear();
  settle();
  EXPECT_EQ(condition("Progressing"), "False/Idle");
  EXPECT_EQ(took("replace"), 1);
}

TEST_F(GroupFlights, LiveReadsAreCounted) {
  put(1, 3);
  put(1, 3, withImage("example.test/db:2"));
  EXPECT_GT(metrics.value("stowage_live_reads_total", "resource=pods"), 0);
  EXPECT_GT(metrics.value("stowage_live_reads_total", "resource=nodes"), 0);
  EXPECT_EQ(metrics.value("stowage_live_reads_total", "resource=persistentvolumes"), 0);
}

TEST_F(GroupFlights, TheStatusCountsAvailableVoters) {
  put(1, 3);
  cluster.setRole("db-0-2", "learner");
  settle();
  EXPECT_EQ(status()["shards"][0]["available"], 3);
  EXPECT_EQ(status()["shards"][0]["availableVoters"], 2);
}

class GroupMinAvailableTimes : public GroupFlights {
 protected:
  MinAvailableTimes::Seconds times() { return minAvailableTimes().at("ns/db"); }
};

// times() returns four counts of seconds: at the minimum (voluntary, involuntary), and below the
// minimum (voluntary, involuntary). Voluntary means that the operator caused the unavailability.
TEST_F(GroupMinAvailableTimes, AnUpdateCountsAsVoluntaryTimeAtTheMinimumAndNeverBelowIt) {
  put(1, 3);
  cluster.putGroup("db", groupSpec(1, 3, withImage("example.test/db:2")));
  for (int i = 0; i < 60; ++i) {
    pass();
    clock.advance(seconds(10));
    kubelet();
    pass();
  }
  const MinAvailableTimes::Seconds times = this->times();
  EXPECT_GE(times[MinAvailableTimes::kAtVoluntary], 60);
  EXPECT_EQ(times[MinAvailableTimes::kAtInvoluntary], 0);
  EXPECT_EQ(times[MinAvailableTimes::kBelowVoluntary], 0);
  EXPECT_EQ(times[MinAvailableTimes::kBelowInvoluntary], 0);
}

TEST_F(GroupMinAvailableTimes, FailuresAreInvoluntary) {
  put(1, 3);
  unready = {"db-0-1"};
  kubelet();
  pass();
  clock.advance(seconds(100));
  unready.insert("db-0-2");
  kubelet();
  pass();
  clock.advance(seconds(30));
  EXPECT_THAT(times(), ElementsAre(0, 100, 0, 30));  // includes the time since the last reconcile
  unready.clear();
  settle();
  clock.advance(seconds(1000));
  EXPECT_THAT(times(), ElementsAre(0, 100, 0, 30));
  cluster.deleteGroup("db");
  settle();
  EXPECT_TRUE(minAvailableTimes().empty());
}

// The update alone kept the shard at its minimum, so the time below the minimum is due to the
// failure.
TEST_F(GroupMinAvailableTimes, AFailureDuringAnUpdateIsInvoluntary) {
  put(1, 3);
  unschedulable_images = {"example.test/db:2"};
  put(1, 3, withImage("example.test/db:2"));
  clock.advance(seconds(20));
  unready = {"db-0-0"};
  kubelet();
  pass();
  clock.advance(seconds(30));
  EXPECT_THAT(times(), ElementsAre(20, 0, 0, 30));
}

// The minimum for five members applies until the scaled-in members have left. The shard is below it
// because its pods are unready, so the resize of the remaining member must not count as the cause.
TEST_F(GroupMinAvailableTimes, AnUnavailableLeavingMemberCountsUntilItHasLeft) {
  const auto spec = [](int replicas, const char* cpu) {
    Json all =
        groupSpec(1, replicas,
                  {{"disruption", {{"singleReplica", "Allow"}}},
                   {"updateStrategy", {{"rollingUpdate", {{"podUpdatePolicy", "InPlaceOnly"}}}}}});
    all["template"]["spec"]["containers"][0]["resources"] = {{"requests", {{"cpu", cpu}}}};
    return all;
  };
  cluster.putGroup("db", spec(5, "1"));
  settle();
  unready = {"db-0-0", "db-0-1", "db-0-2", "db-0-3", "db-0-4"};
  kubelet();
  pass();
  cluster.putGroup("db", spec(1, "2"));
  bool resized = false;
  for (int i = 0; i < 10; ++i) {
    pass();
    const Json begun = flight();
    resized = resized || (begun.is_object() && begun["operation"] == "Resize");
    clock.advance(seconds(1));
    EXPECT_EQ(times()[MinAvailableTimes::kBelowVoluntary], 0) << i;
  }
  EXPECT_TRUE(resized);
}

TEST_F(GroupMinAvailableTimes, AMinimumThatIsRaisedDuringAnUpdateIsInvoluntary) {
  put(1, 3);
  Json spec = groupSpec(1, 3, withImage("example.test/db:2"));
  cluster.putGroup("db", spec);
  for (int i = 0; i < 10; ++i) pass();
  ASSERT_FALSE(cluster.serves("db-0-2"));
  spec["consensus"]["minHealthy"] = 3;
  cluster.putGroup("db", spec);
  pass();
  clock.advance(seconds(7));
  EXPECT_EQ(times()[MinAvailableTimes::kBelowVoluntary], 0);
  EXPECT_GE(times()[MinAvailableTimes::kBelowInvoluntary], 7);
}

// Another client deletes a pod that is being updated in place, and three scaled-in pods that the
// operator has not begun to remove.
TEST_F(GroupMinAvailableTimes, ADeletionByAnotherClientIsInvoluntary) {
  const auto spec = [](int replicas, const char* image) {
    Json more = withImage(image, "InPlaceOnly");
    more["disruption"] = {{"singleReplica", "Allow"}};
    return groupSpec(1, replicas, more);
  };
  cluster.putGroup("db", spec(5, "example.test/db:1"));
  settle();
  unready = {"db-0-0", "db-0-1", "db-0-2", "db-0-3", "db-0-4"};
  kubelet();
  pass();
  cluster.putGroup("db", spec(1, "example.test/db:2"));
  for (int i = 0; i < 5 && !flight().is_object(); ++i) pass();
  ASSERT_TRUE(flight().is_object()) << status();
  ASSERT_EQ(flight()["operation"], "InPlace");
  unready = {"db-0-0"};
  for (const char* pod : {"db-0-1", "db-0-2", "db-0-3", "db-0-4"}) cluster.setReady(pod, true);
  for (const char* pod : {"db-0-0", "db-0-1", "db-0-2", "db-0-3"})
    cluster.remove({Resource::kPods, "ns", pod}, {});
  view.sync(cluster);
  pass();
  clock.advance(seconds(7));
  EXPECT_EQ(times()[MinAvailableTimes::kBelowVoluntary], 0);
  EXPECT_GE(times()[MinAvailableTimes::kBelowInvoluntary], 7);
}

TEST_F(GroupMinAvailableTimes, AResizeIsNoDisruption) {
  const auto spec = [](const char* cpu) {
    Json all = groupSpec(
        1, 2, {{"updateStrategy", {{"rollingUpdate", {{"podUpdatePolicy", "InPlaceOnly"}}}}}});
    all["template"]["spec"]["containers"][0]["resources"] = {{"requests", {{"cpu", cpu}}}};
    return all;
  };
  cluster.putGroup("db", spec("1"));
  settle();
  deferred = {"db-0-0", "db-0-1"};
  cluster.putGroup("db", spec("2"));
  for (int i = 0; i < 5 && !flight().is_object(); ++i) pass();
  ASSERT_EQ(flight()["operation"], "Resize") << status();
  unready = {"db-0-" + std::to_string(flight()["ordinal"].get<int>())};
  clock.advance(seconds(2));
  kubelet();
  pass();
  clock.advance(seconds(9));
  EXPECT_THAT(times(), ElementsAre(0, 0, 0, 9));
}

TEST_F(GroupMinAvailableTimes, TheUpdateOfAnUnavailableMemberIsNoDisruption) {
  for (const char* policy : {"InPlaceOnly", "Recreate"}) {
    SCOPED_TRACE(policy);
    const bool in_place = policy == std::string("InPlaceOnly");
    restart();
    put(1, 2, withImage("example.test/db:1", "Recreate"));
    unready = {"db-0-1"};
    kubelet();
    pass();
    unschedulable = {"db-0-1"};
    cluster.putGroup("db", groupSpec(1, 2, withImage("example.test/db:2", policy)));
    const std::string old = uidOf("db-0-1");
    for (int i = 0; i < 5; ++i) {
      pass();
      kubelet();
    }
    EXPECT_EQ(uidOf("db-0-1") == old, in_place);
    EXPECT_EQ(flight().is_object(), in_place) << status();
    restart();
    pass();
    clock.advance(seconds(9));
    EXPECT_THAT(times(), ElementsAre(0, 0, 0, 9));
    unready.clear();
    unschedulable.clear();
    settle();
  }
}

TEST_F(GroupMinAvailableTimes, FormingAndHibernationAreNotCounted) {
  unschedulable = {"db-0-0", "db-0-1", "db-0-2"};
  put(1, 3);
  clock.advance(seconds(50));
  unschedulable.clear();
  settle();
  put(1, 3, {{"runPolicy", "Hibernated"}});
  clock.advance(seconds(50));
  EXPECT_THAT(times(), ElementsAre(0, 0, 0, 0));
}

}  // namespace
}  // namespace stowage::testing
