// A surge pod is a replacement that starts before the old pod is evicted. At most maxStartingPods
// of them may start at a time. These tests check that a slow surge pod gets enough time before it
// is removed in favour of the next one, with and without the eviction webhook.
#include <gmock/gmock.h>

#include "testing/rebalancing/start_first_fixture.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;

// Two cordoned nodes each have a pod whose eviction a PodDisruptionBudget blocks. Only one surge
// pod may start at a time.
class SlowStart : public StartFirst, public ::testing::WithParamInterface<bool> {
 protected:
  SlowStart() {
    cluster.webhook_works = GetParam();
    configure("Disabled", "enabled: true, maxStartingPods: 1");
    for (const std::string name : {"old0", "old1"}) {
      const kubeapi::NodePtr open = makeNode(name).cpu("8").memory("32Gi");
      auto node = std::make_shared<kubeapi::Node>(*open);
      node->unschedulable = true;
      cluster.setNode(node);
      servers.push_back(&deploy("on-" + name, {name}));
      servers.back()->startup = 7min;
    }
  }
  // Drains both nodes for the given time, and returns the number of pods that are left on them.
  std::size_t drainFor(base::Duration time) {
    for (; time > 0s; time -= kTick) {
      cluster.drain("old0");
      cluster.drain("old1");
      run(kTick);
    }
    return cluster.podsOn("old0").size() + cluster.podsOn("old1").size();
  }
  void addStartupProbes(std::int32_t seconds) {
    for (ModelWorkload* each : servers) each->pod.spec.containers[0].startup_seconds = seconds;
  }

  std::vector<ModelWorkload*> servers;
};

TEST_P(SlowStart, TheStartupProbeExtendsTheTimeToStart) {
  addStartupProbes(600);
  EXPECT_EQ(drainFor(15min), 0U);
}

TEST_P(SlowStart, TheProgressDeadlineExtendsTheTimeToStart) {
  for (ModelWorkload* each : servers) each->progress_deadline_seconds = 600;
  EXPECT_EQ(drainFor(15min), 0U);
}

TEST_P(SlowStart, TheOldPodsStartupTimeExtendsTheTimeToStart) {
  for (const ModelWorkload* each : servers) {
    ModelPod& old = *each->members[0];
    cluster.edit(old, [&](kubeapi::Pod& pod) { pod.status.start_time = old.ready_since - 6min; });
  }
  EXPECT_EQ(drainFor(15min), 0U);
}

TEST_P(SlowStart, AnEvictionOnAnotherNodeDoesNotInterruptAStartingPod) {
  addStartupProbes(600);
  drainFor(5min);
  cluster.add(makePod("neighbour").owner("Job", "neighbour").cpu("1").edit(), {"old1"});
  EXPECT_EQ(drainFor(10min), 0U);
}

TEST_P(SlowStart, ACrashingSurgePodLetsTheNextPodStart) {
  addStartupProbes(1200);
  servers[0]->never_ready = true;
  drainFor(1min);
  cluster.edit(*servers[0]->members.at(1), [](kubeapi::Pod& pod) { pod.status.restarts = 1; });
  EXPECT_EQ(drainFor(12min), 1U);
}

TEST_P(SlowStart, AnEndlessProbeDelaysOthersByHalfAnHourAtMost) {
  addStartupProbes(INT32_MAX);
  servers[0]->never_ready = true;
  EXPECT_EQ(drainFor(38min), 1U);
}

INSTANTIATE_TEST_SUITE_P(Webhook, SlowStart, ::testing::Bool());

}  // namespace
}  // namespace stowage::testing
