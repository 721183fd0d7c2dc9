// Tests each user-visible difference between Kubernetes versions, before and after the change.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "scheduling/plugins/volume_binding/storage_capacity_score.h"
#include "testing/builders/storage_builder.h"
#include "unit/scheduling/preemption/preemption_fixture.h"

namespace stowage::testing {
namespace {

using kubeapi::schedulerFeatures;
using scheduling::BindOutcome;
using ::testing::SizeIs;

HarnessOptions optionsOf(int minor) {
  HarnessOptions made = options();
  made.features = schedulerFeatures(minor);
  return made;
}

struct VersionHarness : SchedulerHarness {
  explicit VersionHarness(int minor) : SchedulerHarness(optionsOf(minor)) {}
};

// ---- messages ----

TEST(Versions, Until136TheMessageMentionsClaims) {
  for (const int minor : {35, 36, 37}) {
    VersionHarness h(minor);
    h.add(node("n"));
    h.add(running("low", "n", "3"));
    h.add(wanting("high", "2", 100).preemptNever());
    h.settle();
    EXPECT_EQ(h.lastCondition(), std::string("0/1 nodes are available: 1 Insufficient cpu. ") +
                                     (minor < 37 ? "no new claims to deallocate, " : "") +
                                     "preemption: not eligible due to preemptionPolicy=Never.");
  }
}

TEST(Versions, Until136TheMessageMentionsClaimsEvenWithoutPreemption) {
  for (const int minor : {36, 37}) {
    HarnessOptions off = optionsOf(minor);
    disable(off.profile, "DefaultPreemption");
    SchedulerHarness h(off);
    h.add(node("n"));
    h.add(wanting("p", "9", 0));
    h.settle();
    EXPECT_EQ(h.lastCondition(), std::string("0/1 nodes are available: 1 Insufficient cpu.") +
                                     (minor < 37 ? " no new claims to deallocate" : ""));
  }
}

TEST(Versions, Since137TheMessageReportsASuccessfulPreemption) {
  for (const int minor : {36, 37}) {
    VersionHarness h(minor);
    h.add(node("n"));
    h.add(running("low1", "n", "2"));
    h.add(running("low2", "n", "2"));
    h.add(wanting("high", "4", 100));
    h.settle();
    ASSERT_THAT(h.evictor.nominations, SizeIs(1));
    EXPECT_EQ(h.evictor.nominations[0].message,
              std::string("0/1 nodes are available: 1 Insufficient cpu.") +
                  (minor < 37 ? ""
                              : " preemption: found a potential placement for pod on node n, "
                                "preempting 2 victims"));
    EXPECT_THAT(h.notes("FailedScheduling"), ElementsAre(h.evictor.nominations[0].message));
  }
}

TEST(Versions, In135TheMessageNamesTheMissingNodeFeatures) {
  for (const int minor : {35, 36}) {
    HarnessOptions made = optionsOf(minor);
    made.features.node_declared_features = true;  // the feature gate is off by default in 1.35
    SchedulerHarness h(made);
    h.add(node("n"));
    PodBuilder pod = makePod("p").preemptNever();
    pod.edit().spec.containers[0].restarts_all = true;
    h.add(pod);
    h.settle();
    EXPECT_THAT(
        h.lastCondition(),
        ::testing::HasSubstr(minor < 36 ? "1 node declared features check failed - unsatisfied "
                                          "requirements: RestartAllContainersOnContainerExits."
                                        : "1 node(s) didn't match Pod's required features."));
  }
}

// ---- filters ----

TEST(Versions, ARestartOfAllContainersNeedsAFeatureSince136) {
  for (const int minor : {35, 36}) {
    VersionHarness h(minor);
    h.add(node("n"));
    PodBuilder pod = makePod("p");
    pod.edit().spec.containers[0].restarts_all = true;
    h.add(pod);
    h.settle();
    EXPECT_EQ(h.boundTo("p"), minor < 36 ? "n" : "");
  }
}

TEST(Versions, ResizedPodsLeaveMoreCapacitySince137) {
  for (const int minor : {36, 37}) {
    VersionHarness h(minor);
    h.add(node("n"));
    PodBuilder resized = makePod("r").cpu("2").container("b").cpu("1").node("n");
    const auto reports = [](const char* name, const char* cpu) {
      kubeapi::ContainerStatus status;
      status.name = name;
      status.has_resources = true;
      status.resource_requests = resources({{"cpu", cpu}});
      status.allocated_resources = status.resource_requests;
      return status;
    };
    resized.edit().status.container_statuses = {reports("main", "1"), reports("b", "2")};
    h.add(resized);
    h.add(makePod("p").cpu("1"));
    h.settle();
    EXPECT_EQ(h.boundTo("p"), minor < 37 ? "" : "n");
  }
}

TEST(Versions, ComparisonOperatorsOfTolerationsNeedTheirGate) {
  for (const bool on : {false, true}) {
    HarnessOptions made = optionsOf(37);
    made.features.taint_toleration_comparison_operators = on;
    SchedulerHarness h(made);
    h.add(node("n").taint("sla", "950"));
    PodBuilder pod = makePod("p");
    pod.edit().spec.tolerations = {{"sla", kubeapi::TolerationOperator::kGt, "900", {}, {}}};
    h.add(pod);
    h.settle();
    EXPECT_EQ(h.boundTo("p"), on ? "n" : "");
  }
}

TEST(Versions, MatchLabelKeysOfSpreadConstraintsNeedTheirGate) {
  for (const bool on : {false, true}) {
    HarnessOptions made = optionsOf(37);
    made.features.match_label_keys_in_pod_topology_spread = on;
    SchedulerHarness h(made);
    h.add(node("n").zone("a"));
    h.add(makeNode("full").zone("b").unschedulable());
    h.add(makePod("old").label("app", "web").label("rev", "1").node("n"));
    PodBuilder pod = makePod("p").label("app", "web").label("rev", "2");
    pod.spread(1, "topology.kubernetes.io/zone", "app=web");
    pod.edit().spec.spread[0].match_label_keys = {"rev"};
    h.add(pod);
    h.settle();
    EXPECT_EQ(h.boundTo("p"), on ? "n" : "") << "pods of the other revision count, too";
  }
}

TEST(Versions, AnIdleSchedulerWaitsForBackoffsWithoutTheGate) {
  for (const bool on : {false, true}) {
    HarnessOptions made = optionsOf(37);
    made.features.scheduler_pop_from_backoff_q = on;
    SchedulerHarness h(made);
    h.add(makePod("p").cpu("1"));
    h.add(makeNode("small").cpu("500m"));
    h.settle();
    h.add(node("n"));
    h.settle();
    EXPECT_EQ(h.boundTo("p"), on ? "n" : "");
    h.advance(10s);
    h.settle();
    EXPECT_EQ(h.boundTo("p"), "n");
  }
}

TEST(Versions, ChangedFeatureGatesTakeEffectWithoutARestart) {
  HarnessOptions made = optionsOf(36);
  SchedulerHarness h(made);
  h.add(node("n").taint("sla", "950"));
  PodBuilder pod = makePod("p");
  pod.edit().spec.tolerations = {{"sla", kubeapi::TolerationOperator::kGt, "900", {}, {}}};
  h.add(pod);
  h.settle();
  ASSERT_EQ(h.boundTo("p"), "");
  scheduling::SchedulerOptions next;
  next.profiles = {made.profile};
  next.features = schedulerFeatures(37);
  next.features.taint_toleration_comparison_operators = true;
  h.scheduler->reconfigure(next);
  h.advance(11s);
  h.settle();
  EXPECT_EQ(h.boundTo("p"), "n");
}

// ---- volumes ----

struct DriverHarness : SchedulerHarness {
  explicit DriverHarness(const HarnessOptions& made, bool needed) : SchedulerHarness(made) {
    add(node("n"));
    kubeapi::CsiDriver driver = *makeCsiDriver("disk.test", false);
    driver.prevent_pod_scheduling_if_missing = needed;
    see(std::make_shared<const kubeapi::CsiDriver>(driver));
    see(makeVolume("pv").csi("disk.test", "1"));
    see(makeClaim("data").boundTo("pv"));
    add(makePod("p").claim("data").preemptNever());
    settle();
  }
};

TEST(Versions, Since137ACsiDriverCanRequireItsPresenceOnTheNode) {
  EXPECT_EQ(DriverHarness(optionsOf(36), true).boundTo("p"), "n");
  EXPECT_EQ(DriverHarness(optionsOf(37), false).boundTo("p"), "n");
  DriverHarness h(optionsOf(37), true);
  EXPECT_EQ(h.boundTo("p"), "");
  EXPECT_THAT(h.lastCondition(),
              ::testing::StartsWith("0/1 nodes are available: 1 disk.test CSI driver is not "
                                    "installed on the node."));
  h.see(makeCsiNode("n").driver("other.test"));
  h.advance(11s);
  EXPECT_EQ(h.settle(), 1);
  h.see(makeCsiNode("n").driver("other.test").driver("disk.test"));
  h.advance(21s);
  h.settle();
  EXPECT_EQ(h.boundTo("p"), "n") << "a driver without a limit wakes the pod, too";
}

TEST(Versions, In135VolumeLimitScalingRequiresEveryDriverOnTheNode) {
  for (const int minor : {35, 36}) {
    HarnessOptions made = optionsOf(minor);
    made.features.volume_limit_scaling = true;
    EXPECT_EQ(DriverHarness(made, false).boundTo("p"), minor < 36 ? "" : "n");
  }
}

TEST(Versions, Since137TheNodeWithTheMostStorageIsPreferred) {
  for (const int minor : {36, 37}) {
    HarnessOptions made = optionsOf(minor);
    made.profile.at(scheduling::ExtensionPoint::kScore) = {{"VolumeBinding", 1}};
    SchedulerHarness h(made);
    for (const char* name : {"a", "b"}) h.add(node(name).label("host", name));
    h.see(makeClass("c").waits());
    h.see(makeCsiDriver("example.test/maker", true));
    h.see(makeCapacity("pool-a", "c", "10Gi", "host", "a"));
    h.see(makeCapacity("pool-b", "c", "100Gi", "host", "b"));
    h.see(makeClaim("data").cls("c").request("5Gi"));
    h.add(makePod("p").claim("data"));
    h.settle();
    ASSERT_THAT(h.volumes.writes, SizeIs(1));
    EXPECT_EQ(std::get<scheduling::SelectNode>(h.volumes.writes[0].change).node,
              minor < 37 ? "a" : "b");
  }
}

TEST(Versions, APodThatWaitsForItsVolumesIsNominatedIfTheGateIsOn) {
  for (const bool on : {false, true}) {
    HarnessOptions made = optionsOf(37);
    made.features.nominated_node_name_for_expectation = on;
    SchedulerHarness h(made);
    h.add(node("n"));
    h.see(makeClass("local").waits());
    h.see(makeVolume("pv").cls("local"));
    h.see(makeClaim("data").cls("local"));
    h.add(makePod("p").claim("data"));
    h.settle();
    EXPECT_THAT(h.volumes.writes, SizeIs(1));
    EXPECT_THAT(h.status.patches, SizeIs(on ? 1 : 0));
  }
}

scheduling::VolumePlan::Provision provision(const char* cls, const char* request,
                                            const char* capacity) {
  return {makeClaim("x").cls(cls).request(request).build(),
          capacity == nullptr ? nullptr : makeCapacity("pool", cls, capacity, "host", "a")};
}

TEST(StorageScore, IsTheMeanOfTheCurveOverTheStorageClasses) {
  const auto curve = scheduling::curveOf(scheduling::VolumeBindingArgs().shape);
  scheduling::VolumePlan plan;
  EXPECT_EQ(storageScore(plan, curve), 0) << "nothing to make";
  plan.provisions = {provision("c", "20Gi", "100Gi")};
  EXPECT_EQ(storageScore(plan, curve), 80);
  plan.provisions.push_back(provision("c", "30Gi", "100Gi"));
  EXPECT_EQ(storageScore(plan, curve), 50) << "one pool for both";
  plan.provisions.push_back(provision("d", "5Gi", "10Gi"));
  plan.provisions.push_back(provision("untracked", "5Gi", nullptr));
  EXPECT_EQ(storageScore(plan, curve), 50);
  plan.provisions.push_back(provision("e", "1Gi", "0"));
  EXPECT_EQ(storageScore(plan, curve), 33) << "no capacity counts as full";
  plan.bindings.push_back(
      {makeVolume("pv").cls("s").capacity("40Gi"), makeClaim("y").cls("s").request("10Gi")});
  EXPECT_EQ(storageScore(plan, curve), 75) << "existing volumes count alone";
}

// ---- preemption and bindings ----

TEST(Versions, Since136ThePreemptedEventSaysIfTheVictimWasNotYetBound) {
  for (const int minor : {35, 36}) {
    VersionHarness h(minor);
    h.add(node("n"));
    h.add(wanting("low", "3", 0));
    h.settle();
    ASSERT_EQ(h.boundTo("low"), "n");
    h.binder.unsent = true;
    h.add(wanting("high", "3", 100));
    h.settle();
    h.scheduler->handle(
        scheduling::NominationAnswer{h.evictor.nominations.at(0).pod, WriteOutcome::kDone, ""});
    EXPECT_THAT(h.notes("Preempted"),
                ElementsAre(std::string("Preempted by pod uid-default-high on node n") +
                            (minor < 36 ? "" : " (in kube-scheduler memory).")));
  }
}

TEST(Versions, Since137ABindIsRepeatedWhileTheServerIsNotAvailable) {
  for (const int minor : {36, 37}) {
    VersionHarness h(minor);
    h.add(node("n"));
    h.add(makePod("p"));
    h.settle();
    h.answerBind(0, BindOutcome::kNoConnection, "refused");
    EXPECT_THAT(h.binder.requests, SizeIs(1)) << "not at once";
    h.advance(10ms);
    EXPECT_THAT(h.binder.requests, SizeIs(minor < 37 ? 1 : 2));
    EXPECT_THAT(h.notes("FailedScheduling"), SizeIs(minor < 37 ? 1 : 0));
    if (minor < 37) continue;
    // After a server error the pod may be bound, so the scheduler reads it before repeating the
    // bind.
    h.answerBind(1, BindOutcome::kUnknown, "etcd is away");
    h.scheduler->handle(scheduling::PodReadAnswer{h.binder.requests[0].pod, makePod("p").build()});
    h.advance(50ms);
    ASSERT_THAT(h.binder.requests, SizeIs(3));
    h.answerBind(2, BindOutcome::kNoConnection, "refused");
    h.advance(250ms);
    ASSERT_THAT(h.binder.requests, SizeIs(4));
    h.answerBind(3, BindOutcome::kNoConnection, "refused");
    EXPECT_THAT(h.notes("FailedScheduling"),
                ElementsAre("binding rejected: running Bind plugin \"DefaultBinder\": refused"));
    EXPECT_EQ(h.scheduler->assumedPods(), 0U);
  }
}

TEST(Versions, AConflictingBindIsNotRepeated) {
  VersionHarness h(37);
  h.add(node("n"));
  h.add(makePod("p"));
  h.settle();
  h.answerBind(0, BindOutcome::kConflict, "gates");
  h.scheduler->handle(scheduling::PodReadAnswer{h.binder.requests[0].pod, makePod("p").build()});
  h.advance(500ms);
  EXPECT_THAT(h.binder.requests, SizeIs(1));
}

// ---- metrics ----

TEST(Versions, QueueMetricsHaveDifferentEventLabelsSince137) {
  for (const int minor : {36, 37}) {
    VersionHarness h(minor);
    const auto active = [&](const char* event) {
      return h.metrics.value("scheduler_queue_incoming_pods_total",
                             std::string("queue=active,event=") + event);
    };
    h.add(makeNode("n").cpu("1").memory("1Gi"));
    PodBuilder pod = makePod("p").cpu("2");
    pod.edit().spec.scheduling_gates = {"wait"};
    h.add(pod);
    pod.edit().spec.scheduling_gates.clear();
    h.update(pod);
    h.settle();
    h.advance(11s);
    h.update(pod.label("a", "b"));
    h.add(makePod("other"));
    const bool old = minor < 37;
    EXPECT_EQ(active(old ? "UnschedulablePodAdd" : "UnscheduledPodAdd"), 1);
    EXPECT_EQ(active(old ? "UnschedulablePodUpdatePodSchedulingGatesEliminated"
                         : "TargetPodUpdatePodSchedulingGatesEliminated"),
              1);
    EXPECT_EQ(active(old ? "UnschedulablePodUpdatePodLabel" : "TargetPodUpdatePodLabel"), 1);
    EXPECT_EQ(
        h.metrics.value("scheduler_queue_incoming_entities_total",
                        std::string("queue=active,event=") +
                            (old ? "UnschedulablePodAdd" : "UnscheduledPodAdd") + ",type=pod"),
        1);
    h.settle();
    EXPECT_EQ(h.metrics.value("scheduler_queued_entities", "queue=unschedulable,type=pod"), 1);
  }
}

// All filters accept the node, but an extender rejects it. Only that extender can know which pods
// to evict.
TEST(Versions, Since138ExtendersCanPreemptOnNodesThatOnlyTheyReject) {
  for (const int minor : {37, 38}) {
    HarnessOptions made = optionsOf(minor);
    made.extenders = {{"http://extender", true, false, true, false, {}}};
    SchedulerHarness h(made);
    const auto give = [&](scheduling::ExtenderAnswer answer) {
      answer.pod = h.extenders.questions.back().pod;
      answer.number = h.extenders.questions.back().number;
      h.scheduler->handle(answer);
      h.settle();
    };
    h.add(node("n"));
    h.add(running("low", "n", "1"));
    h.add(wanting("high", "1", 100));
    h.settle();
    scheduling::ExtenderAnswer rejection;
    rejection.rejected.push_back({"n", "no licence is free", false});
    give(rejection);
    ASSERT_EQ(h.extenders.questions.size(), minor < 38 ? 1U : 2U);
    if (minor < 38) continue;
    EXPECT_THAT(h.extenders.questions.back().candidates.at(0).pods, IsEmpty());
    scheduling::ExtenderAnswer victims;
    victims.candidates.push_back({"n", {"uid-default-low"}, 0});
    give(victims);
    EXPECT_EQ(h.evictor.nominations.at(0).nominated_node, "n");
  }
}

}  // namespace
}  // namespace stowage::testing
