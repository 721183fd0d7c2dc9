// Tests on a real API server that the operator records one event for each change in a
// StatefulGroup's state.
#include <gmock/gmock.h>

#include "base/text.h"
#include "integration/operator/operator_world.h"

namespace stowage::testing {
namespace {

using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::SizeIs;
using namespace std::chrono_literals;

class GroupEventsIt : public OperatorWorld {
 protected:
  base::WallTime transitionOf(const std::string& type) {
    const Json group = getGroup("db");
    for (const Json& one : group["status"]["conditions"]) {
      if (one["type"] == type) return timeOf(one["lastTransitionTime"]);
    }
    return {};
  }
  static base::WallTime timeOf(const std::string& text) {
    return base::parseTime(text).value_or(base::WallTime{});
  }
  std::vector<std::string> awaitEvents(const std::string& reason) {
    EXPECT_TRUE(waitFor([&] { return !eventsOf("db", reason).empty(); }, kPatience)) << reason;
    return eventsOf("db", reason);
  }
};

TEST_F(GroupEventsIt, AStuckRolloutAndItsRevertAreReported) {
  createGroup("db", {{"shards", 2}});
  awaitRest("db");
  Json bad = imagePatch("example.test/db:2");
  bad["template"]["spec"]["nodeSelector"] = {{"nobody", "has-it"}};
  bad["updateStrategy"] = {{"rollingUpdate", {{"progressDeadlineSeconds", 2}}}};
  changeGroup("db", bad);
  await("db", "Progressing", "False/ProgressDeadlineExceeded");
  EXPECT_THAT(awaitEvents("RolloutStuck"),
              ElementsAre(HasSubstr("has not finished its update within 2 s")));
  EXPECT_THAT(awaitEvents("RolloutHalted"),
              ElementsAre(HasSubstr("5 of 6 replicas stay at their revision")));
  const std::string token = metricsToken(cluster_, ns_);
  const std::string stuck = "stowage_group_rollout_stuck{group=\"db\",namespace=\"" + ns_ + "\"}";
  EXPECT_EQ(operator_->metric(stuck, token), 1);
  Json back = imagePatch("example.test/db:1");
  back["template"]["spec"]["nodeSelector"] = nullptr;
  changeGroup("db", back);
  awaitRest("db");
  EXPECT_TRUE(waitFor([&] { return operator_->metric(stuck, token) == 0; }, 10s));
  EXPECT_THAT(eventsOf("db", "RolloutStuck"), SizeIs(1));
  EXPECT_GT(
      operator_->metric(R"(stowage_operations_total{operation="heal",result="success"})", token),
      0);
}

TEST_F(GroupEventsIt, AGroupIsDegradedByAnUnavailableMemberAndNotByAnUpdate) {
  createGroup("db", Json::object());
  awaitRest("db");
  const base::WallTime before = transitionOf("Degraded");
  changeGroup("db", imagePatch("example.test/db:2"));
  awaitRest("db");
  EXPECT_EQ(condition("db", "Degraded"), "False/AsWanted");
  EXPECT_EQ(transitionOf("Degraded"), before);  // the condition never changed
  const std::string token = metricsToken(cluster_, ns_);
  EXPECT_EQ(operator_->metric("stowage_operation_duration_seconds_count{operation=\"update\","
                              "result=\"success\"}",
                              token),
            3);
  const auto floorTime = [&](const char* family, const char* cause) {
    return operator_->metric(
        std::string(family) + "{cause=\"" + cause + "\",group=\"db\",namespace=\"" + ns_ + "\"}",
        token);
  };
  EXPECT_GT(floorTime("stowage_time_at_floor_seconds_total", "voluntary"), 0);
  EXPECT_EQ(floorTime("stowage_time_below_floor_seconds_total", "voluntary"), 0);

  changeGroup("db", {{"updateStrategy", {{"rollingUpdate", {{"progressDeadlineSeconds", 3}}}}}});
  awaitRest("db");
  setReady("db-0-1", false);
  // The group becomes Degraded only after a grace period. No watch event arrives when that period
  // ends, so the operator must requeue the group itself.
  await("db", "Degraded", "True/AtQuorumFloor");
  const Json away = getGroup("db")["status"]["unhealthyReplicas"];
  ASSERT_THAT(away, SizeIs(1));
  EXPECT_EQ(away[0]["pod"], "db-0-1");
  EXPECT_GE(transitionOf("Degraded") - timeOf(away[0]["since"]), 3s);
  EXPECT_GT(floorTime("stowage_time_at_floor_seconds_total", "involuntary"), 0);
  setReady("db-0-1", true);
  awaitRest("db");
  EXPECT_EQ(condition("db", "Degraded"), "False/AsWanted");
}

TEST_F(GroupEventsIt, ABudgetConflictAndALostQuorumAreReported) {
  createGroup("db", Json::object());
  awaitRest("db");
  createAll(cluster_, {{{"apiVersion", "policy/v1"},
                        {"kind", "PodDisruptionBudget"},
                        {"metadata", {{"name", "mine"}, {"namespace", ns_}}},
                        {"spec",
                         {{"maxUnavailable", 1},
                          {"selector", {{"matchLabels", {{"stowage.dev/group", "db"}}}}}}}}});
  EXPECT_THAT(awaitEvents("BudgetConflict"),
              ElementsAre(HasSubstr("PodDisruptionBudget mine selects")));
  ASSERT_EQ(cluster_.kubectl({"delete", "pdb", "mine", "-n", ns_}).exit_code, 0);
  await("db", "BudgetsSynced", "True/Synced");
  setReady("db-0-0", false);
  setReady("db-0-1", false);
  await("db", "Ready", "False/QuorumLost");
  EXPECT_THAT(awaitEvents("QuorumLost"),
              ElementsAre(HasSubstr("shard 0 has too few available members")));
  const std::string token = metricsToken(cluster_, ns_);
  EXPECT_EQ(operator_->metric("stowage_shard_headroom_min{group=\"db\",namespace=\"" + ns_ + "\"}",
                              token),
            -1);
  setReady("db-0-0", true);
  setReady("db-0-1", true);
  EXPECT_THAT(awaitEvents("QuorumRegained"), SizeIs(1));
  // `kubectl describe` shows the events.
  const CommandResult described = cluster_.kubectl({"describe", "sfg", "db", "-n", ns_});
  EXPECT_THAT(described.output, HasSubstr("QuorumLost"));
}

// Checks what `kubectl get` and `kubectl describe` show during an operation.
TEST_F(GroupEventsIt, TheStatusShowsTheOperationAndItsObstacle) {
  createGroup("db", Json::object());
  awaitRest("db");
  // The quota allows a fourth member, but not a fifth.
  const Json quota = {{"apiVersion", "v1"},
                      {"kind", "ResourceQuota"},
                      {"metadata", {{"name", "few"}, {"namespace", ns_}}},
                      {"spec", {{"hard", {{"pods", "4"}}}}}};
  createAll(cluster_, {quota});
  // The quota controller does not run here, so the test writes the status.
  ASSERT_EQ(cluster_
                .kubectl({"patch", "resourcequota", "few", "-n", ns_, "--subresource=status",
                          "--type=merge", "-p",
                          R"({"status":{"hard":{"pods":"4"},"used":{"pods":"3"}}})"})
                .exit_code,
            0);
  changeGroup("db", {{"replicas", 5}});
  EXPECT_THAT(awaitEvents("FailedCreate"), Each(HasSubstr("exceeded quota")));
  await("db", "Progressing", "True/ScalingOut");
  // While the group grows from three to five members, no member may be evicted.
  EXPECT_EQ(getObject(cluster_, {"pdb", "db-0", "-n", ns_})["spec"]["minAvailable"], 4);
  ASSERT_EQ(cluster_.kubectl({"delete", "resourcequota", "few", "-n", ns_}).exit_code, 0);
  awaitRest("db");
  forgetRefusals();
  EXPECT_EQ(getObject(cluster_, {"pdb", "db-0", "-n", ns_})["spec"]["minAvailable"], 4);
}

}  // namespace
}  // namespace stowage::testing
