// Tests how the rebalancer uses the memory usage of pods, and the namespace label that allows brief
// outages.
#include "snapshot/usage.h"

#include <gmock/gmock.h>

#include "conventions/capacity_labels.h"
#include "kubeapi/kept_annotations.h"
#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"
#include "testing/rebalancing/model_cluster.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;
using ::testing::Contains;
using ::testing::HasSubstr;

// Node a has a single replica, which may move to node b. Each node has 16 GiB.
class PlanUsageTest : public ::testing::Test {
 protected:
  PlanUsageTest() {
    cluster.setNode(makeNode("a").cpu("4").memory("16Gi"));
    cluster.setNode(
        makeNode("b").cpu("4").memory("16Gi").label(kubeapi::kScaleDownDisabled, "true"));
    cluster.add(makePod("web").cpu("1").memory("1Gi").edit(), {"a"});
    cluster.add(makePod("db").cpu("1").memory("1Gi").edit(), {"b"});
    allowOutages("true");
  }
  void allowOutages(const char* value) {
    kubeapi::Labels labels = cluster.namespaces.at("default")->meta.labels;
    labels.set(conventions::kAllowBriefOutageLabel, value);
    cluster.setNamespace("default", labels);
  }
  void setUsageOfEachPod(std::int64_t gib) {
    snapshot::UsageSample sample;
    for (const auto& [name, pod] : cluster.pods)
      sample.pods["default/" + name.str()].memory = gib << 30;
    cluster.usage = std::make_shared<const snapshot::UsageSample>(sample);
  }

  ModelCluster cluster{"rebalancing: {interval: 1m, relax: [Headroom], mode: Enabled}"};
};

TEST_F(PlanUsageTest, ASingleReplicaMovesOnlyIfBriefOutagesAreAllowed) {
  allowOutages("false");
  cluster.run(5min);
  EXPECT_EQ(cluster.evictions, 0U);
  allowOutages("true");
  cluster.run(5min);
  EXPECT_EQ(cluster.podsOn("b").size(), 2U);
  EXPECT_THAT(cluster.plan().notes, Contains(HasSubstr("only requests were counted")));
}

TEST_F(PlanUsageTest, HighUsagePreventsAMoveEvenWhileTheMetricsAreDown) {
  setUsageOfEachPod(9);
  cluster.run(5min);
  cluster.usage = base::fail(base::Code::kUnavailable, "metrics-server is restarting");
  cluster.run(5min);
  EXPECT_EQ(cluster.evictions, 0U);
  EXPECT_EQ(cluster.plan().kept.at(0).cause, "MemoryUsage");
  setUsageOfEachPod(7);
  cluster.run(5min);
  EXPECT_EQ(cluster.evictions, 1U);
}

class RunningPlanUsageTest : public PlanUsageTest {
 protected:
  // The plan empties two nodes. Each test starts right after the first eviction.
  void SetUp() override {
    cluster.setNode(makeNode("c").cpu("4").memory("16Gi"));
    cluster.add(makePod("api").cpu("1").memory("1Gi").edit(), {"c"});
    setUsageOfEachPod(5);
    for (int i = 0; i < 300 && cluster.evictions == 0; ++i) cluster.tick(1s);
    ASSERT_EQ(cluster.evictions, 1U);
  }
};

TEST_F(RunningPlanUsageTest, KeepsUsingTheSampleThatThePlanWasMadeWith) {
  setUsageOfEachPod(9);
  cluster.run(5min);
  EXPECT_EQ(cluster.evictions, 2U);
}

TEST_F(RunningPlanUsageTest, StopsIfANewPodHasTakenTheMemory) {
  cluster.add(makePod("new").memory("3Gi").edit(), {"b"});
  cluster.usage = base::fail(base::Code::kUnavailable, "metrics-server is restarting");
  cluster.run(5min);
  EXPECT_EQ(cluster.evictions, 1U);
}

}  // namespace
}  // namespace stowage::testing
