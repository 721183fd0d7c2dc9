// Tests that a whole scheduler avoids a node where pods have failed, and uses that node only if no
// other one fits.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "scheduling/outcomes/pod_outcomes.h"
#include "testing/scheduling/scheduler_harness.h"
#include "unit/scheduling/outcomes/packed_harness.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;
using scheduling::BindOutcome;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class AvoidanceTest : public ::testing::Test {
 protected:
  void nodes(const std::vector<std::string>& names) {
    for (const std::string& name : names) h.add(makeNode(name).cpu("4").memory("8Gi"));
  }
  static PodBuilder pod(const std::string& name, const std::string& owner,
                        const std::string& ns = "default") {
    auto made = makePod(name);
    made.cpu("500m").memory("256Mi").ns(ns).owner("ReplicaSet", owner);
    return made;
  }
  // Schedules the pod and returns its node.
  std::string place(const kubeapi::PodPtr& pod) {
    h.add(pod);
    h.settle();
    h.confirmAll();
    return h.boundTo(pod->meta.name.view());
  }
  void change(const std::string& name, const std::function<void(kubeapi::Pod&)>& edit) {
    kubeapi::Pod copy = *h.seen(name);
    edit(copy);
    h.update(std::make_shared<const kubeapi::Pod>(std::move(copy)));
  }
  void fail(const std::string& name) {
    change(name, [](kubeapi::Pod& pod) { pod.status.phase = "Failed"; });
  }
  void ready(const std::string& name, bool yes = true) {
    change(name, [&](kubeapi::Pod& pod) {
      kubeapi::Condition condition;
      condition.type = "Ready";
      condition.status = yes ? "True" : "False";
      condition.last_transition_time = h.clock.wallNow();
      pod.status.conditions = {condition};
    });
  }
  double badNodes(const std::string& avoided_by) {
    return h.metrics.value("stowage_nodes_failing_pods", "avoided_by=" + avoided_by);
  }

  SchedulerHarness h{withReplicasTogether()};
};

TEST_F(AvoidanceTest, TheReplacementOfAFailedPodGoesElsewhere) {
  nodes({"a", "b", "c"});
  const std::string bad = place(pod("web-0", "web"));
  fail("web-0");
  const std::string good = place(pod("web-1", "web"));
  EXPECT_NE(good, bad);
  EXPECT_EQ(place(pod("web-2", "web")), good) << "others are packed as ever";
  EXPECT_EQ(place(pod("other", "other")), good) << "the fuller node";
}

// Pods of Deployments stay in phase Running while the kubelet restarts their containers.
TEST_F(AvoidanceTest, APodInACrashLoopSendsTheNextReplicaElsewhere) {
  nodes({"a", "b"});
  const std::string bad = place(pod("web-0", "web"));
  change("web-0", [](kubeapi::Pod& pod) { pod.status.restarts = 2; });
  EXPECT_EQ(place(pod("web-1", "web")), bad);
  change("web-0", [](kubeapi::Pod& pod) { pod.status.restarts = 3; });
  // Without a readiness probe, the pod is ready between two crashes.
  ready("web-0");
  h.clock.advance(30s);
  ready("web-0", false);
  h.clock.advance(1min);
  EXPECT_NE(place(pod("web-2", "web")), bad);
}

// The pod may have crashed for an unrelated reason, such as its database not being up yet.
TEST_F(AvoidanceTest, ANodeIsNotAvoidedIfThePodStaysReadyAfterItsCrashes) {
  nodes({"a", "b"});
  const std::string node = place(pod("web-0", "web"));
  change("web-0", [](kubeapi::Pod& pod) { pod.status.restarts = 3; });
  ready("web-0");
  h.clock.advance(1min);
  EXPECT_EQ(place(pod("web-1", "web")), node);
}

TEST_F(AvoidanceTest, RestartsOfALongRunningPodAreIgnored) {
  nodes({"a", "b"});
  const std::string node = place(pod("web-0", "web").created(h.clock.wallNow()));
  h.clock.advance(5min);
  change("web-0", [](kubeapi::Pod& pod) { pod.status.restarts = 3; });
  EXPECT_EQ(place(pod("web-1", "web")), node);
}

TEST_F(AvoidanceTest, ANodeIsAvoidedForOnlyTenMinutes) {
  nodes({"a", "b"});
  const std::string bad = place(pod("web-0", "web"));
  fail("web-0");
  h.advance(10min);
  EXPECT_EQ(place(pod("web-1", "web")), bad);
}

TEST_F(AvoidanceTest, AnAvoidedNodeIsUsedIfNoOtherNodeFits) {
  nodes({"a"});
  ASSERT_EQ(place(pod("web-0", "web")), "a");
  fail("web-0");
  EXPECT_EQ(place(pod("web-1", "web")), "a");
  nodes({"b"});
  EXPECT_EQ(place(pod("web-2", "web")), "b");
}

// After a deletion with --force --grace-period=0, the pod's last state has no deletionTimestamp. A
// completed pod has none either, so the scheduler could confuse the two.
TEST_F(AvoidanceTest, AForceDeletedPodDoesNotCountAsCompleted) {
  nodes({"a"});
  place(pod("web-0", "web"));
  fail("web-0");
  ASSERT_EQ(place(pod("web-1", "web")), "a");
  ready("web-1", false);
  h.remove(h.seen("web-1"));
  nodes({"b"});
  EXPECT_EQ(place(pod("web-2", "web")), "b");
}

TEST_F(AvoidanceTest, IfAllNodesAreAvoidedTheOneWithTheFewestFailuresIsUsed) {
  nodes({"a", "b", "c"});
  std::map<std::string, int> failures;
  for (int i = 0; i < 9; ++i) {
    const std::string name = "web-" + std::to_string(i);
    ++failures[place(pod(name, "web"))];
    fail(name);
  }
  EXPECT_EQ(failures, (std::map<std::string, int>{{"a", 3}, {"b", 3}, {"c", 3}}));
}

TEST_F(AvoidanceTest, ARefusedBindingSendsThePodToAnotherNode) {
  nodes({"a", "b"});
  h.add(pod("web-0", "web"));
  h.settle();
  const std::string refused = h.boundTo("web-0");
  h.answerBind(0, BindOutcome::kRejected, "denied by policy");
  h.advance(1s);
  h.settle();
  EXPECT_THAT(h.binder.requests, SizeIs(2));
  EXPECT_NE(h.boundTo("web-0"), refused);
}

TEST_F(AvoidanceTest, ANodeIsNotAvoidedAfterABindFailsWithAConnectionError) {
  nodes({"a", "b"});
  h.add(pod("web-0", "web"));
  h.settle();
  const std::string chosen = h.boundTo("web-0");
  h.answerBind(0, BindOutcome::kFailed, "connection refused");
  h.advance(1s);
  h.settle();
  EXPECT_THAT(h.binder.requests, SizeIs(2));
  EXPECT_EQ(h.boundTo("web-0"), chosen);
}

// The pod's status still has the nomination from an earlier preemption.
TEST_F(AvoidanceTest, ARefusedBindingSendsThePodAwayFromItsNominatedNode) {
  nodes({"a", "b"});
  h.add(pod("web-0", "web").nominated("b"));
  h.settle();
  ASSERT_EQ(h.boundTo("web-0"), "b");
  h.answerBind(0, BindOutcome::kRejected, "denied by policy");
  h.update(pod("web-0", "web").nominated("b").label("touched", "yes"));
  h.advance(1s);
  h.settle();
  EXPECT_EQ(h.boundTo("web-0"), "a");
}

// Users delete a pod that does not start, and expect its replacement to run on another node.
TEST_F(AvoidanceTest, APodThatIsDeletedAfterAMinuteWithoutBecomingReadyComesBackElsewhere) {
  nodes({"a", "b"});
  const std::string bad = place(pod("db-0", "db"));
  ready("db-0", false);
  h.clock.advance(1min);
  change("db-0", [&](kubeapi::Pod& pod) { pod.meta.deletion_time = h.clock.wallNow(); });
  h.remove(h.seen("db-0"));
  EXPECT_NE(place(pod("db-0", "db").uid("next")), bad);
}

TEST_F(AvoidanceTest, FailuresOfTerminatingOrLongRunningPodsAreIgnored) {
  nodes({"a", "b"});
  const std::string node = place(pod("web-0", "web"));
  change("web-0", [&](kubeapi::Pod& pod) { pod.meta.deletion_time = h.clock.wallNow(); });
  fail("web-0");
  EXPECT_EQ(place(pod("web-1", "web").created(h.clock.wallNow())), node);
  h.clock.advance(5min);
  fail("web-1");
  EXPECT_EQ(place(pod("web-2", "web")), node);
}

TEST_F(AvoidanceTest, AWorkloadThatFailsEverywhereChangesNothingForOthers) {
  nodes({"a", "b", "c"});
  const std::string favourite = place(pod("seed", "seed"));
  for (int i = 0; i < 12; ++i) {
    const std::string name = "broken-" + std::to_string(i);
    place(pod(name, "broken"));
    ready(name);
    h.clock.advance(10s);
    fail(name);
  }
  EXPECT_EQ(place(pod("web", "web")), favourite);
  h.scheduler->reportBadNodes(true);
  EXPECT_THAT(h.events.node_events, IsEmpty());
}

TEST_F(AvoidanceTest, AnEventReportsANodeWherePodsFailThatRunElsewhere) {
  nodes({"a", "b"});
  std::string bad;
  for (int i = 0; i < 3; ++i) bad = place(pod("web-" + std::to_string(i), "web"));
  for (int i = 0; i < 3; ++i) fail("web-" + std::to_string(i));
  const std::string good = place(pod("web-3", "web"));
  ASSERT_NE(good, bad);
  ready("web-3");
  h.scheduler->reportBadNodes(true);
  EXPECT_THAT(h.events.node_events, IsEmpty()) << "it may crash there, too";
  h.clock.advance(1min);
  h.scheduler->reportBadNodes(false);
  EXPECT_EQ(badNodes("controllers"), 0) << "a standby leaves it to the leader";
  h.scheduler->reportBadNodes(true);
  h.clock.advance(15s);
  h.scheduler->reportBadNodes(true);
  EXPECT_EQ(badNodes("controllers"), 1);
  ASSERT_THAT(h.events.node_events, SizeIs(1));
  EXPECT_EQ(h.events.node_events[0].node, base::Symbol(bad));
  EXPECT_EQ(h.events.node_events[0].reason, "PodsFailOnNode");
  EXPECT_THAT(h.events.node_events[0].note, HasSubstr("ReplicaSet default/web"));
  h.clock.advance(10min);
  h.scheduler->reportBadNodes(true);
  EXPECT_EQ(badNodes("controllers"), 0);
}

TEST_F(AvoidanceTest, PreemptionAlsoAvoidsTheNode) {
  HarnessOptions options;
  options.preemption = true;
  SchedulerHarness with(options);
  for (const char* name : {"a", "b"}) {
    with.add(makeNode(name).cpu("1").memory("8Gi"));
    with.add(makePod(std::string("low-") + name).cpu("1").node(name));
  }
  std::set<std::string> nominated;
  for (const char* name : {"web-0", "web-1"}) {
    with.add(pod(name, "web").cpu("1").priority(10));
    with.settle();
    ASSERT_FALSE(with.evictor.nominations.empty());
    const std::string node = *with.evictor.nominations.back().nominated_node;
    nominated.insert(node);
    // The pod then fails on that node. No victim was evicted, so the next pod must preempt too.
    with.update(pod(name, "web").cpu("1").priority(10).node(node));
    with.update(pod(name, "web").cpu("1").priority(10).node(node).phase("Failed"));
  }
  EXPECT_THAT(nominated, SizeIs(2));
}

TEST_F(AvoidanceTest, APreemptionViolatesNoBudgetToAvoidANode) {
  HarnessOptions options;
  options.preemption = true;
  SchedulerHarness with(options);
  kubeapi::PodDisruptionBudget budget;
  budget.meta.ns = "default";
  budget.meta.name = "guarded";
  budget.selector = selector("app=guarded");
  with.scheduler->handle(scheduling::ObjectChange<kubeapi::PodDisruptionBudget>{
      nullptr, std::make_shared<const kubeapi::PodDisruptionBudget>(budget)});
  for (const char* name : {"a", "b"}) with.add(makeNode(name).cpu("1").memory("8Gi"));
  with.add(makePod("guarded").label("app", "guarded").cpu("1").node("a"));
  with.add(pod("web-0", "web").node("b"));
  with.update(pod("web-0", "web").node("b").phase("Failed"));
  with.add(makePod("plain").cpu("1").node("b"));
  with.add(pod("web-1", "web").cpu("1").priority(10));
  with.settle();
  ASSERT_THAT(with.evictor.nominations, SizeIs(1));
  EXPECT_EQ(*with.evictor.nominations.back().nominated_node, "b");
}

TEST(WorkloadOf, PodsWithoutAControllerAreGroupedByTheirGeneratedName) {
  const auto of = [](const char* name) { return scheduling::workloadOf(*makePod(name).build()); };
  EXPECT_EQ(of("etl-x7k2p"), of("etl-bbbbb"));
  EXPECT_NE(of("etl-x7k2p"), of("elt-x7k2p"));
  EXPECT_NE(of("worker-1"), of("worker-2"));
  EXPECT_NE(of("x7k2p"), of("bbbbb"));
}

}  // namespace
}  // namespace stowage::testing
