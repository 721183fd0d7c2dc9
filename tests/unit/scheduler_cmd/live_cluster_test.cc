// Tests how the rebalancer's adapter interprets the API server's responses.
#include "cmd/scheduler/rebalance/live_cluster.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "testing/api/scripted_api_client.h"
#include "testing/scheduling/scheduler_harness.h"

namespace stowage::scheduler_cmd {
namespace {

using ::testing::HasSubstr;
using enum rebalancing::EvictionResult::Outcome;

class LiveClusterTest : public ::testing::Test {
 protected:
  rebalancing::EvictionResult::Outcome evictionAfter(int status, const char* message,
                                                     bool dry_run) {
    api_.fail(testing::apiError(status, "", message));
    return cluster_.evict(*testing::makePod("web").build(), dry_run).outcome;
  }
  base::Code savingAfter(int status) {
    api_.fail(testing::apiError(status, "", "no"));
    return cluster_.saveHistory({"{}", "7"}).error().code();
  }

  testing::SchedulerHarness harness_;
  testing::ScriptedApiClient api_;
  testing::RecordingEventSink events_;
  base::ManualClock clock_;
  scheduling::SchedulingLoop loop_{*harness_.scheduler, clock_, base::nullMetricSink()};
  const ClusterAccess access_{api_, loop_, clock_, events_, {}, {}, "own", "history"};
  LiveCluster cluster_{access_, {}};
};

TEST_F(LiveClusterTest, MapsEvictionErrorsToTheirOutcomes) {
  const char* by_webhook = R"(admission webhook "drain.test" denied the request: later)";
  EXPECT_EQ(evictionAfter(429, "it would violate the pod's disruption budget", false), kTryLater);
  EXPECT_EQ(evictionAfter(429, by_webhook, false), kDeferred);
  EXPECT_EQ(evictionAfter(400, by_webhook, true), kRefused);
  EXPECT_EQ(evictionAfter(500, "more than one PodDisruptionBudget", true), kRefused);
  EXPECT_EQ(evictionAfter(500, "etcd has no leader", false), kUnknown);
  EXPECT_EQ(evictionAfter(503, "", true), kUnknown);
  EXPECT_EQ(evictionAfter(504, "", false), kUnknown);
  EXPECT_EQ(evictionAfter(504, "", true), kTryLater) << "a webhook may hang for this pod alone";
}

TEST_F(LiveClusterTest, WritesTheHistoryWithTheResourceVersionThatItRead) {
  EXPECT_EQ(savingAfter(409), base::Code::kConflict);
  EXPECT_THAT(api_.calls().at(0).body, HasSubstr(R"("resourceVersion":"7")"));
  EXPECT_EQ(savingAfter(404), base::Code::kConflict) << "the next load creates it again";
  EXPECT_EQ(savingAfter(422), base::Code::kForbidden);
  EXPECT_EQ(savingAfter(503), base::Code::kUnavailable);
}

TEST_F(LiveClusterTest, ListsAllPagesOfSucceededPods) {
  api_.answer(R"({"metadata": {"continue": "next"}, "items": [{"metadata": {"name": "a"}}]})");
  api_.answer(R"({"items": [{"metadata": {"name": "b"}}]})");
  EXPECT_EQ(cluster_.succeededPods().value().size(), 2U);
}

}  // namespace
}  // namespace stowage::scheduler_cmd
