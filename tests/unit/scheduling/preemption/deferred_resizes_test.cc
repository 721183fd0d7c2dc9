// Tests preemption for a pod that is resized in place.
// tests/integration/two_schedulers/resize_test.py compares the victims and the messages with those
// of kube-scheduler.
#include "unit/scheduling/preemption/preemption_fixture.h"

namespace stowage::testing {
namespace {

// Returns a pod on node "n" that has one CPU, and whose resize to `cpu` is deferred.
PodBuilder growingTo(std::string_view cpu, std::string_view name = "grows", int priority = 100) {
  PodBuilder pod = running(name, "n", "1", priority);
  const kubeapi::Container granted = pod.edit().spec.containers.front();
  pod.edit().status.container_statuses = {{granted.name, true, granted.requests, granted.requests}};
  pod.edit().meta.generation = 2;
  pod.cpu(cpu).condition("PodResizePending", "True", "Deferred");
  return pod;
}

class DeferredResizeTest : public PreemptionTest {
 protected:
  DeferredResizeTest() {
    setGate(true);
    h.add(node("n"));
    h.add(running("low", "n", "1", 1));
    h.add(running("medium", "n", "1", 2));
  }
  void setGate(bool enabled) {
    kubeapi::SchedulerFeatures features;
    features.in_place_pod_vertical_scaling_scheduler_preemption = enabled;
    h.scheduler->setFeatures(features);
  }
  void passBackoff() {
    h.advance(10s);
    h.settle();
  }
};

TEST_F(DeferredResizeTest, EvictsOnceAndReportsWhenTheResizeFits) {
  h.add(growingTo("3"));
  h.settle();
  passBackoff();
  evictionDone(0);
  passBackoff();
  leaving("low");
  passBackoff();
  expectVictims({"low"});
  EXPECT_THAT(h.notes("Preempted"), ElementsAre("Preempted by pod uid-default-grows on node n"));
  EXPECT_THAT(h.status.patches, IsEmpty());

  h.remove(h.seen("low"));
  passBackoff();
  ASSERT_EQ(h.status.patches.size(), 1U);
  EXPECT_EQ(h.status.patches[0].condition_type, "SchedulerEvaluationCompleted");
  EXPECT_EQ(h.status.patches[0].observed_generation, 2);
  EXPECT_THAT(h.evictor.nominations, IsEmpty());
  EXPECT_THAT(h.binder.requests, IsEmpty());
}

TEST_F(DeferredResizeTest, EvaluatesACompletedResizeAgainForANewGeneration) {
  PodBuilder pod = growingTo("3");
  pod.condition("SchedulerEvaluationCompleted", "True", "DeferredPodResize");
  pod.edit().status.conditions.back().observed_generation = 2;
  h.add(pod);
  passBackoff();
  expectVictims({});
  pod.edit().meta.generation = 3;
  h.update(pod);
  h.settle();
  expectVictims({"low"});
}

TEST_F(DeferredResizeTest, EvictsNoPodToMakeSpaceForALowerPriorityResize) {
  h.add(growingTo("3", "other", 0));
  h.add(growingTo("2"));
  h.remove(h.seen("medium"));
  passBackoff();
  expectVictims({});
  ASSERT_EQ(h.status.patches.size(), 1U);
  EXPECT_EQ(h.status.patches[0].pod.name, "grows");
}

TEST_F(DeferredResizeTest, LeavesCapacityForANominatedPodOfHigherPriority) {
  h.add(wanting("nominee", "1", 200).scheduler("default-scheduler").nominated("n"));
  h.add(growingTo("2"));
  h.settle();
  expectVictims({"low"});
}

TEST_F(DeferredResizeTest, IgnoresTerminatingPodsAndPodsOfOtherSchedulers) {
  h.add(growingTo("2", "theirs").scheduler("default-scheduler"));
  h.add(growingTo("2").terminating());
  EXPECT_EQ(h.settle(), 0);
  expectVictims({});
}

TEST_F(DeferredResizeTest, PreemptsOnlyOnceTheFeatureGateIsEnabled) {
  setGate(false);
  h.add(growingTo("3"));
  passBackoff();
  expectVictims({});
  setGate(true);
  h.settle();
  expectVictims({"low"});
}

TEST_F(DeferredResizeTest, ChoosesAnotherVictimAfterRepeatedRefusals) {
  h.add(growingTo("3"));
  for (std::size_t i = 0; i < 2; ++i) {
    passBackoff();
    evictionDone(i, WriteOutcome::kFailed, "denied");
  }
  passBackoff();
  expectVictims({"low", "low", "medium"});
}

TEST_F(DeferredResizeTest, WaitsWithOneEventWhileTheNodeForbidsPreemption) {
  kubeapi::Node forbidding = *node("n").build();
  forbidding.disables_resize_preemption = true;
  h.add(std::make_shared<const kubeapi::Node>(forbidding));
  h.add(growingTo("3"));
  passBackoff();
  passBackoff();
  expectVictims({});
  EXPECT_THAT(h.notes("FailedScheduling"),
              ElementsAre(::testing::HasSubstr("node had resize preemption disabled")));
  h.add(node("n"));
  passBackoff();
  expectVictims({"low"});
}

}  // namespace
}  // namespace stowage::testing
