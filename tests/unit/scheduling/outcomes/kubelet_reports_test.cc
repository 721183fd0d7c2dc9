// Tests how the pod statuses that a kubelet reports make the scheduler avoid a node. The tests
// cover pods that never start, owners with a single pod, and workloads that fail on every node.
// Node "a" has the best score, because the other nodes have a PreferNoSchedule taint.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "testing/scheduling/scheduler_harness.h"
#include "unit/scheduling/outcomes/packed_harness.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class KubeletReportsTest : public ::testing::Test {
 protected:
  struct Placed {
    std::string name;
    std::string node;
  };

  KubeletReportsTest() {
    h.add(makeNode("a").cpu("64").memory("256Gi"));
    for (const char* name : {"b", "c", "d", "e", "f", "g", "h"}) {
      h.add(makeNode(name).cpu("64").memory("256Gi").taint(
          "DeletionCandidateOfClusterAutoscaler", "1", kubeapi::TaintEffect::kPreferNoSchedule));
    }
  }
  PodBuilder nextPod(const std::string& job) {
    auto pod = makePod("pod-" + std::to_string(pods_++));
    pod.cpu("100m").memory("64Mi").owner("Job", job).created(h.clock.wallNow());
    return pod;
  }
  // Schedules a new pod of the Job, and reports that the kubelet has admitted it.
  Placed place(const std::string& job) {
    const kubeapi::PodPtr pod = nextPod(job);
    const std::string name = pod->meta.name.str();
    h.add(pod);
    h.settle();
    h.confirmAll();
    report(name, "Pending", "ContainersNotReady");
    return {name, h.boundTo(name)};
  }
  // Returns the node that the Job's next pod would get.
  std::string next(const std::string& job) {
    return h.scheduler->inspect(nextPod(job), {.avoid_nodes = true}).chosen.str();
  }
  void change(const std::string& name, const std::function<void(kubeapi::Pod&)>& edit) {
    kubeapi::Pod copy = *h.seen(name);
    edit(copy);
    h.update(std::make_shared<const kubeapi::Pod>(std::move(copy)));
  }
  static kubeapi::Condition condition(const char* type, const std::string& false_because,
                                      base::WallTime since) {
    return {type, false_because.empty() ? "True" : "False", false_because, "", since};
  }
  // Reports the pod's phase. The pod is ready unless `unready` gives a reason.
  void report(const std::string& name, const char* phase, const std::string& unready = "") {
    change(name, [&](kubeapi::Pod& pod) {
      pod.status.phase = phase;
      pod.status.conditions = {condition("Ready", unready, h.clock.wallNow())};
    });
  }
  // The pod watch excludes the phase Succeeded. The scheduler therefore sees a completed pod as a
  // deletion event that carries the pod's previous state.
  void complete(const Placed& pod) {
    report(pod.name, "Running");
    report(pod.name, "Running", "PodCompleted");
    h.remove(h.seen(pod.name));
  }
  void fail(const Placed& pod) {
    report(pod.name, "Running");
    report(pod.name, "Running", "PodFailed");
    report(pod.name, "Failed", "PodFailed");
  }
  void evict(const Placed& pod) {
    change(pod.name, [&](kubeapi::Pod& each) {
      each.status.conditions.push_back(condition("DisruptionTarget", "", h.clock.wallNow()));
    });
    change(pod.name, [&](kubeapi::Pod& each) { each.meta.deletion_time = h.clock.wallNow(); });
    h.remove(h.seen(pod.name));
  }
  const auto& nodeEvents() {
    h.clock.advance(1s);
    h.scheduler->reportBadNodes(true);
    return h.events.node_events;
  }
  double alerting(const std::string& avoided_by) {
    return h.metrics.value("stowage_nodes_failing_pods", "avoided_by=" + avoided_by);
  }

  SchedulerHarness h{withReplicasTogether()};

 private:
  int pods_ = 0;
};

// ---- pods that do not start ----

TEST_F(KubeletReportsTest, ANodeIsAvoidedWhileAPodHasBeenStuckStartingForAMinute) {
  const Placed stuck = place("web");
  h.clock.advance(59s);
  EXPECT_EQ(next("web"), "a");
  h.clock.advance(1s);
  EXPECT_NE(next("web"), "a");
  EXPECT_EQ(next("other"), "a");
  h.clock.advance(1h);
  EXPECT_NE(next("web"), "a");
  report(stuck.name, "Running", "ContainersNotReady");
  h.clock.advance(1s);
  EXPECT_EQ(next("web"), "a") << "its image was slow";
}

TEST_F(KubeletReportsTest, ANewSchedulerReadsFromTheStatusHowLongAPodHasBeenStuck) {
  kubeapi::Pod pod = *nextPod("web").node("a").phase("Pending").build();
  pod.status.conditions = {condition("Ready", "ContainersNotReady", h.clock.wallNow() - 2min)};
  h.add(std::make_shared<const kubeapi::Pod>(pod));
  EXPECT_NE(next("web"), "a");
}

TEST_F(KubeletReportsTest, APodIsNotStuckEarlyBecauseItsNodesClockIsBehind) {
  kubeapi::Pod pod = *nextPod("web").node("a").phase("Pending").build();
  pod.status.conditions = {condition("Ready", "ContainersNotReady", h.clock.wallNow() - 2min),
                           condition("PodScheduled", "", h.clock.wallNow())};
  h.add(std::make_shared<const kubeapi::Pod>(pod));
  EXPECT_EQ(next("web"), "a");
}

TEST_F(KubeletReportsTest, ANodeStaysAvoidedAfterItsStuckPodIsEvicted) {
  const Placed stuck = place("web");
  h.clock.advance(1min);
  evict(stuck);
  EXPECT_NE(next("web"), "a");
  h.clock.advance(10min);
  EXPECT_EQ(next("web"), "a");
}

TEST_F(KubeletReportsTest, ANodeStaysAvoidedAfterItsStuckPodIsForceDeleted) {
  const Placed stuck = place("web");
  h.clock.advance(1min);
  h.remove(h.seen(stuck.name));
  EXPECT_NE(next("web"), "a");
}

TEST_F(KubeletReportsTest, TheEvictionOfAPodThatHasStartedIsIgnored) {
  const Placed pod = place("web");
  report(pod.name, "Running", "ContainersNotReady");
  h.clock.advance(2min);
  evict(pod);
  EXPECT_EQ(next("web"), "a");
}

TEST_F(KubeletReportsTest, APodWithARunningInitContainerIsNotConsideredStuck) {
  change(place("web").name, [](kubeapi::Pod& pod) {
    pod.status.init_container_statuses.emplace_back().has_resources = true;
  });
  h.clock.advance(5min);
  EXPECT_EQ(next("web"), "a");
}

TEST_F(KubeletReportsTest, ANodeWithAStuckPodIsAvoidedEvenIfEarlierReplicasStartedThere) {
  report(place("web").name, "Running");
  complete(place("web"));
  h.clock.advance(2min);
  place("web");
  h.clock.advance(1min);
  EXPECT_NE(next("web"), "a");
}

TEST_F(KubeletReportsTest, PodsThatStartNowhereTryFewNodesAndCauseNoNodeEvent) {
  std::set<std::string> nodes;
  for (int minute = 0; minute < 10; ++minute) {
    for (int i = 0; i < 4; ++i) nodes.insert(place("no-image").node);
    h.clock.advance(1min);
  }
  EXPECT_THAT(nodes, SizeIs(4)) << "three at once, and one after five minutes";
  EXPECT_EQ(next("other"), "a");
  EXPECT_THAT(nodeEvents(), IsEmpty());
}

TEST_F(KubeletReportsTest, AnEventReportsANodeWherePodsDoNotStart) {
  for (int i = 0; i < 3; ++i) place("web");
  h.clock.advance(1min);
  report(place("web").name, "Running");
  h.clock.advance(1min);
  ASSERT_THAT(nodeEvents(), SizeIs(1));
  EXPECT_EQ(h.events.node_events[0].node, "a");
  EXPECT_EQ(alerting("controllers"), 0) << "they may be pulling a large image";
  h.clock.advance(9min);
  EXPECT_THAT(nodeEvents(), SizeIs(1));
  EXPECT_EQ(alerting("controllers"), 1);
}

TEST_F(KubeletReportsTest, ANamespaceAvoidsANodeForTenMinutesIfThreeOwnersAreStuck) {
  for (const char* job : {"x", "y", "z"}) place(job);
  h.clock.advance(1min);
  const Placed other = place("other");
  EXPECT_NE(other.node, "a");
  complete(other);
  EXPECT_THAT(nodeEvents(), IsEmpty()) << "each of the three may lack a Secret";
  h.clock.advance(10min);
  EXPECT_EQ(next("other"), "a");
}

// ---- owners with one pod ----

TEST_F(KubeletReportsTest, AFailedRunOfACronJobSendsTheNextRunElsewhere) {
  fail(place("report-29000000"));
  EXPECT_NE(next("report-29000001"), "a");
  EXPECT_EQ(next("backup-29000001"), "a");
}

TEST_F(KubeletReportsTest, ANamespaceAvoidsANodeAfterThreeOwnersFailInARow) {
  int failures = 0;
  for (int i = 0; i < 16; ++i) {
    const Placed pod = place("ci-" + std::to_string(i));
    failures += pod.node == "a" ? 1 : 0;
    pod.node == "a" ? fail(pod) : complete(pod);
    h.clock.advance(10s);
  }
  EXPECT_EQ(failures, 3);
  EXPECT_EQ(h.scheduler->inspect(nextPod("x").ns("other"), {.avoid_nodes = true}).chosen, "a");
  ASSERT_THAT(nodeEvents(), SizeIs(1));
  EXPECT_THAT(h.events.node_events[0].note, HasSubstr("3 pods failed here in a row"));
  EXPECT_EQ(alerting("namespaces"), 0);
}

TEST_F(KubeletReportsTest, ANamespaceKeepsUsingANodeWhereSomeOfItsPodsSucceed) {
  for (int i = 0; i < 40; ++i) {
    const Placed pod = place("ci-" + std::to_string(i));
    ASSERT_EQ(pod.node, "a") << i;
    i % 5 == 0 ? complete(pod) : fail(pod);
  }
}

TEST_F(KubeletReportsTest, APodThatStaysReadyResetsItsNamespacesConsecutiveFailures) {
  for (const char* job : {"x", "y"}) fail(place(job));
  report(place("notebook").name, "Running");
  h.clock.advance(1min);
  fail(place("z"));
  EXPECT_EQ(next("other"), "a");
}

TEST_F(KubeletReportsTest, OwnersThatFailEverywhereTryThreeNodesAndCauseNoNodeEvent) {
  std::set<std::string> nodes;
  for (int i = 0; i < 40; ++i) {
    const Placed pod = place("ci-" + std::to_string(i));
    nodes.insert(pod.node);
    fail(pod);
    h.clock.advance(1s);
  }
  EXPECT_THAT(nodes, SizeIs(3));
  EXPECT_THAT(nodeEvents(), IsEmpty());
}

// ---- failures of the workload itself ----

TEST_F(KubeletReportsTest, ACompletedPodEndsTheAvoidanceOfItsNode) {
  const Placed good = place("batch");
  fail(place("batch"));
  EXPECT_NE(next("batch"), "a");
  complete(good);
  EXPECT_EQ(next("batch"), "a");
}

TEST_F(KubeletReportsTest, APodThatCompletesBeforeItIsSeenRunningCountsAsCompleted) {
  const Placed quick = place("batch");
  fail(place("batch"));
  report(quick.name, "Pending", "PodCompleted");
  h.remove(h.seen(quick.name));
  EXPECT_EQ(next("batch"), "a");
}

TEST_F(KubeletReportsTest, ANodeWithCompletionsIsAvoidedOnlyAfterThreeFailuresInARow) {
  for (int i = 0; i < 36; ++i) {
    const Placed task = place("batch");
    ASSERT_EQ(task.node, "a") << i;
    i % 8 == 1 || i % 8 == 2 ? fail(task) : complete(task);
  }
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(next("batch"), "a");
    fail(place("batch"));
  }
  EXPECT_NE(next("batch"), "a");
}

TEST_F(KubeletReportsTest, ANodeIsNotAvoidedAfterOneFailureIfAnotherReplicaRunsThere) {
  report(place("batch").name, "Running");
  h.clock.advance(1min);
  fail(place("batch"));
  EXPECT_EQ(next("batch"), "a");
}

TEST_F(KubeletReportsTest, AJobThatFailsEverywhereTriesMoreNodesOnlyAsTimePasses) {
  std::set<std::string> nodes;
  for (const std::size_t expected : {3U, 4U, 5U, 5U}) {
    for (int i = 0; i < 30; ++i) {
      const Placed task = place("broken");
      nodes.insert(task.node);
      fail(task);
      h.clock.advance(10s);
    }
    EXPECT_THAT(nodes, SizeIs(expected));
  }
}

TEST_F(KubeletReportsTest, AJobThatRunsElsewhereAvoidsEveryNodeOnWhichItFailed) {
  const auto on = [&](const char* node) {
    const kubeapi::PodPtr pod = nextPod("batch").node(node);
    h.add(pod);
    return Placed{pod->meta.name.str(), node};
  };
  for (const char* node : {"a", "b", "c", "d"}) fail(on(node));
  complete(on("h"));
  EXPECT_THAT(h.scheduler->inspect(nextPod("batch"), {.avoid_nodes = true}).avoided, SizeIs(4));
}

TEST_F(KubeletReportsTest, APodThatKubeletsRejectTriesEveryNode) {
  std::set<std::string> nodes;
  for (int i = 0; i < 8; ++i) {
    const Placed pod = place("numa");
    nodes.insert(pod.node);
    change(pod.name, [](kubeapi::Pod& each) {
      each.status.phase = "Failed";
      each.status.conditions.clear();
    });
  }
  EXPECT_THAT(nodes, SizeIs(8));
}

}  // namespace
}  // namespace stowage::testing
