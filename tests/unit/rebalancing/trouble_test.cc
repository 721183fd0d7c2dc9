// Each test checks a guarantee of docs/reference/move-guarantees.md under one kind of fault. A pod
// is "missing" if the rebalancer has evicted it and it has no ready replacement.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kubeapi/kept_annotations.h"
#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"
#include "testing/builders/print.h"
#include "testing/rebalancing/model_cluster.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

// The nodes `keep` and `spare` cannot be removed. addServices() adds nodes that each run three
// pods, all of different Deployments.
class TroubleTest : public ::testing::Test {
 protected:
  TroubleTest() {
    configure("");
    for (const char* name : {"keep", "spare"})
      cluster.setNode(node(name, "64").label(kubeapi::kScaleDownDisabled, "true"));
    cluster.add(makePod("job").owner("Job", "job").cpu("1").edit(), {"keep", "spare"});
  }
  static NodeBuilder node(const std::string& name, const char* cores = "4") {
    return makeNode(name).cpu(cores).memory("16Gi");
  }
  void configure(const std::string& more) {
    cluster.configure(
        "rebalancing: {mode: Enabled, interval: 1m, moveTimeout: 1m, maxEmptyNodes: 99, " + more +
        "}");
  }
  ModelWorkload& add(const std::string& kind, const std::string& name,
                     const std::vector<Symbol>& on) {
    for (const Symbol& each : on) {
      if (!cluster.nodes.contains(each)) cluster.setNode(node(each.str()));
    }
    return cluster.add(makePod(name).owner(kind, name).cpu("250m").edit(), on);
  }
  void addServices(int nodes) {
    for (int i = 0; i < 3 * nodes; ++i)
      add("Deployment", "web" + std::to_string(i), {"n" + std::to_string(i / 3), "keep"});
  }
  [[nodiscard]] std::size_t missing() const {
    std::size_t all = 0;
    for (const ModelWorkload& each : cluster.workloads) {
      const auto ready =
          static_cast<std::size_t>(std::ranges::count_if(each.members, &ModelPod::ready));
      all += each.deleted ? 0 : each.replicas - std::min(each.replicas, ready);
    }
    return all;
  }
  std::size_t mostMissingIn(base::Duration time) {
    std::size_t most = 0;
    for (auto turns = time / 5s; turns > 0; --turns) {
      cluster.tick(5s);
      most = std::max(most, missing());
    }
    return most;
  }
  void runUntilEvictions(std::size_t count) {
    for (int i = 0; i < 200 && cluster.evictions < count; ++i) cluster.tick(5s);
    ASSERT_GE(cluster.evictions, count) << state();
  }
  [[nodiscard]] std::size_t nodesInUse() const {
    return static_cast<std::size_t>(std::ranges::count_if(
        cluster.nodes, [&](const auto& each) { return !cluster.podsOn(each.first).empty(); }));
  }
  [[nodiscard]] const std::string& state() const { return cluster.plan().state; }
  [[nodiscard]] double metric(const std::string& name, const std::string& labels = "") const {
    return cluster.metrics.value("stowage_rebalancer_" + name, labels);
  }

  ModelCluster cluster{""};
};

TEST_F(TroubleTest, ARegistryOutageCostsAtMostFivePodsAcrossLeaderChanges) {
  addServices(6);
  cluster.registry_down = true;
  for (int leader = 0; leader < 10; ++leader) {
    cluster.killLeader();
    EXPECT_LE(mostMissingIn(70s + leader * 1min), 5U);
  }
  EXPECT_EQ(cluster.evictions, 5U);
  EXPECT_THAT(state(), HasSubstr("maxUnavailable is 5"));
  EXPECT_EQ(metric("paused", "reason=max_unavailable"), 1);
  EXPECT_EQ(rebalancing::planFromJson(planJson(cluster.plan()))->missing.size(), 5U);

  cluster.registry_down = false;
  cluster.run(30min);
  EXPECT_EQ(nodesInUse(), 2U);
  EXPECT_EQ(metric("missing_pods") + metric("paused", "reason=max_unavailable"), 0);
}

TEST_F(TroubleTest, AfterAFailureOnePodMovesAtATimeUntilAMoveSucceeds) {
  addServices(3);
  cluster.registry_down = true;
  runUntilEvictions(4);
  EXPECT_EQ(cluster.evictions, 4U);
  EXPECT_THAT(state(), HasSubstr("one pod moves at a time"));
  cluster.registry_down = false;
  runUntilEvictions(5);
  EXPECT_EQ(cluster.evictions, 6U);
}

TEST_F(TroubleTest, PodsStillMoveOneAtATimeAfterAFormerLeadersMoveCompletes) {
  addServices(3);
  cluster.registry_down = true;
  runUntilEvictions(4);
  cluster.killLeader();
  cluster.registry_down = false;
  runUntilEvictions(5);
  EXPECT_EQ(cluster.evictions, 5U);
}

TEST_F(TroubleTest, PodsStopCountingAsMissingAfterAScaleDownOrDeletion) {
  configure("maxUnavailable: 2");
  addServices(2);
  cluster.registry_down = true;
  cluster.run(10min);
  ASSERT_EQ(metric("missing_pods"), 2);
  bool scaled = false;
  for (ModelWorkload& each : cluster.workloads) {
    if (std::ranges::all_of(each.members, &ModelPod::ready)) continue;
    if (std::exchange(scaled, true)) each.deleted = true;
    each.replicas = 1;
  }
  cluster.run(45s);
  EXPECT_EQ(metric("missing_pods"), 0);
}

TEST_F(TroubleTest, PausesWhileManyNodesAreNotReady) {
  addServices(1);
  for (const char* name : {"w", "x", "y", "z"}) {
    cluster.setNode(node(name));
    cluster.setReachable(name, false);
  }
  cluster.run(10min);
  EXPECT_EQ(state(), "stopped: 4 of 7 nodes are not ready");
  EXPECT_EQ(cluster.evictions, 0U);
  cluster.removeNode("z");
  cluster.run(2min);
  EXPECT_EQ(cluster.evictions, 3U);
}

TEST_F(TroubleTest, NodesThatAnAutoscalerHasShutDownDoNotPauseMoves) {
  addServices(1);
  for (const char* name : {"w", "x", "y", "z"}) {
    auto off = std::make_shared<kubeapi::Node>(*node(name).build());
    off->conditions.at(0).status = "Unknown";
    off->taints = {{"ToBeDeletedByClusterAutoscaler", "", kubeapi::TaintEffect::kNoSchedule}};
    cluster.setNode(off);
  }
  runUntilEvictions(3);
}

TEST_F(TroubleTest, AReplacementThatCrashesLaterCountsAsMissingUnderANewLeader) {
  configure("maxUnavailable: 3");
  addServices(4);
  for (ModelWorkload& each : cluster.workloads) each.crashes_after = 45s;
  runUntilEvictions(3);
  for (int i = 0; i < 60 && metric("open_moves") > 0; ++i) cluster.tick(1s);
  cluster.killLeader();
  EXPECT_EQ(mostMissingIn(30min), 3U);
  EXPECT_THAT(cluster.plan().missing.at(0).message, HasSubstr("is no longer ready"));
}

TEST_F(TroubleTest, AJobThatFailsDuringItsMoveIsAFailedMove) {
  cluster.setNode(node("a"));
  ModelWorkload& job = cluster.add(
      makePod("train").owner("Job", "train").annotation("stowage.dev/movable", "true").edit(),
      {"a"});
  job.startup = 30s;
  runUntilEvictions(1);
  job.job.failed = 9;
  job.job.inactive = true;
  cluster.run(1min);
  EXPECT_EQ(metric("moves_total", "result=failed"), 1);
  EXPECT_EQ(metric("open_moves"), 0);
}

TEST_F(TroubleTest, APodCountsAsMissingIfItsOwnerRemovesItAfterADeniedEviction) {
  configure("maxUnavailable: 2");
  addServices(2);
  for (ModelWorkload& each : cluster.workloads) each.defers_evictions = true;
  cluster.registry_down = true;
  for (int i = 0; i < 100 && metric("open_moves") == 0; ++i) cluster.tick(5s);
  EXPECT_EQ(metric("open_moves"), 2);
  cluster.run(45s);
  EXPECT_THAT(state(), HasSubstr("waiting for its owner to remove it"));
  cluster.terminate(cluster.pods.at(cluster.plan().steps.at(0).moves.at(0).pod->meta.name));
  cluster.run(30s);
  EXPECT_EQ(metric("missing_pods"), 1);
  EXPECT_EQ(metric("moves_total", "result=failed"), 1) << "the other pod has stayed";
}

TEST_F(TroubleTest, MaxMovesPerHourAppliesAcrossLeaderChanges) {
  configure("maxMovesPerHour: 3");
  addServices(2);
  cluster.run(5min);
  cluster.killLeader();
  cluster.run(50min);
  EXPECT_EQ(cluster.evictions, 3U);
  cluster.run(10min);
  EXPECT_EQ(cluster.evictions, 6U);
}

TEST_F(TroubleTest, WithoutPermissionsOnePodMovesAtATime) {
  addServices(2);
  for (ModelWorkload& each : cluster.workloads) each.startup = 10s;
  add("StatefulSet", "db", {"store", "keep"});
  cluster.may_store_history = cluster.may_read_controllers = false;
  EXPECT_EQ(mostMissingIn(15min), 1U);
  EXPECT_EQ(cluster.evictions, 6U) << "the revision of the StatefulSet is unknown";
  EXPECT_THAT(state(), HasSubstr("may not list and watch deployments"));
  EXPECT_THAT(state(), HasSubstr("cannot store its history"));
  cluster.may_store_history = cluster.may_read_controllers = true;
  cluster.run(30s);
  EXPECT_THAT(state(), Not(HasSubstr("one pod")));
  cluster.run(80min, 15s);
  EXPECT_EQ(nodesInUse(), 2U);
}

TEST_F(TroubleTest, MovesAreRecordedAgainOnceTheHistoryIsWritable) {
  add("Deployment", "web", {"a", "a", "keep"});
  runUntilEvictions(1);
  cluster.may_store_history = false;
  for (int i = 0; i < 20 && metric("moves_total", "result=on_target") == 0; ++i) cluster.tick(5s);
  ASSERT_EQ(cluster.evictions, 1U);
  cluster.may_store_history = true;
  runUntilEvictions(2);
  const auto open = rebalancing::historyFromJson(cluster.stored_history.json).value().open;
  ASSERT_EQ(open.size(), 1U) << "the move that succeeded meanwhile stays closed";
  EXPECT_EQ(open[0].since, cluster.clock.wallNow());
}

TEST_F(TroubleTest, MaxUnavailableAppliesEvenWithoutAStoredHistory) {
  addServices(6);
  cluster.may_store_history = false;
  cluster.registry_down = true;
  for (int leader = 0; leader < 10; ++leader) {
    cluster.killLeader();
    cluster.run(3min);
  }
  EXPECT_EQ(missing(), 5U);
}

TEST_F(TroubleTest, ADamagedHistoryIsWrittenAgain) {
  addServices(1);
  cluster.stored_history = {"{", "7"};
  runUntilEvictions(1);
  EXPECT_EQ(cluster.evictions, 1U);
  EXPECT_EQ(rebalancing::historyFromJson(cluster.stored_history.json)->open.size(), 1U);
}

TEST_F(TroubleTest, EvictsNoPodFromADeploymentThatAlreadyLacksOne) {
  ModelWorkload& web = add("Deployment", "web", {"a", "b", "c", "keep"});
  web.over_quota = true;
  ++web.replicas;
  cluster.run(10min);
  EXPECT_EQ(cluster.evictions, 0U);
}

TEST_F(TroubleTest, EvictsNothingWhileTheWatchIsStale) {
  ModelWorkload& web = add("Deployment", "web", {"a", "keep"});
  cluster.tick(5s);
  cluster.watches_frozen = true;
  cluster.setReady(*web.members.back(), false);
  cluster.run(90s);
  EXPECT_EQ(cluster.evictions, 0U);
  EXPECT_THAT(state(), HasSubstr("the watch has not shown the last change of Deployment web"));
}

TEST_F(TroubleTest, AReplacementPreemptsNoPodIfItsTargetHasFilledUp) {
  cluster.setNode(node("a"));
  ModelWorkload& db = cluster.add(
      makePod("db").owner("StatefulSet", "db").cpu("250m").priority(1000).edit(), {"a", "keep"});
  db.grace = 20s;
  runUntilEvictions(1);
  for (const char* name : {"keep", "spare"}) {
    const std::string cpu = std::to_string(cluster.freeCpu(name)) + "m";
    cluster.add(makePod(std::string("filler-") + name).cpu(cpu.c_str()).edit(), {name});
  }
  cluster.removeNode("a");
  EXPECT_EQ(mostMissingIn(40s), 1U);
  EXPECT_EQ(std::ranges::count_if(db.members, &ModelPod::ready), 1);
}

TEST_F(TroubleTest, TheNextStatefulSetPodWaitsForMinReadySeconds) {
  add("StatefulSet", "db", {"a", "a", "keep"}).min_ready = 5min;
  runUntilEvictions(1);
  cluster.run(290s);
  EXPECT_EQ(cluster.evictions, 1U);
  cluster.run(7min);
  EXPECT_EQ(metric("moves_total", "result=on_target"), 2);
}

TEST_F(TroubleTest, AScaleDownDuringAMoveDoesNotCountAsAFailure) {
  ModelWorkload& db = add("StatefulSet", "db", {"b", "keep", "a"});
  cluster.add(makePod("pin").owner("Job", "pin").edit(), {"b"});
  db.grace = 20s;
  runUntilEvictions(1);
  --db.replicas;
  cluster.run(40s);
  EXPECT_EQ(metric("nodes_total", "result=emptied"), 1);
  EXPECT_EQ(metric("moves_total", "result=failed") + metric("open_moves"), 0);
}

TEST_F(TroubleTest, AResizedPodNeedsCapacityForTheRequestsOfItsTemplate) {
  cluster.setNode(node("a", "64"));
  cluster.add(makePod("full").owner("Job", "full").cpu("60").edit(), {"spare"});
  ModelWorkload& web = cluster.add(makePod("web").cpu("6").edit(), {"a", "keep"});
  cluster.edit(*web.members.front(), [](kubeapi::Pod& pod) {
    pod.spec.containers[0].requests = {{"cpu", kubeapi::Quantity::fromMilli(1000)}};
  });
  cluster.run(5min);
  EXPECT_EQ(cluster.evictions, 0U);
}

TEST_F(TroubleTest, ResumesAfterAnOutageOfTheApiServer) {
  configure("maxConcurrentNodes: 2");
  for (const char* name : {"a", "b", "c"})
    add("Deployment", name, {name, name, "keep", "spare"}).startup = *name == 'a' ? 50s : 0s;
  runUntilEvictions(3);
  cluster.api_down = true;
  cluster.run(45s);
  EXPECT_GT(metric("errors_total", "cause=api"), 0);
  cluster.api_down = false;
  cluster.run(4min);
  EXPECT_EQ(nodesInUse(), 2U);
  EXPECT_EQ(metric("nodes_total", "result=failed"), 0);
}

TEST_F(TroubleTest, ABusySchedulingThreadOnlyDelaysADrain) {
  add("Deployment", "web", {"a", "a", "keep"});
  runUntilEvictions(1);
  cluster.loop_busy = true;
  cluster.run(1min);
  cluster.loop_busy = false;
  runUntilEvictions(2);
  cluster.run(10s);
  cluster.loop_busy = true;
  cluster.run(1min);
  EXPECT_EQ(metric("nodes_total", "result=emptied"), 1);
  cluster.loop_busy = false;
  cluster.tick(1s);
  EXPECT_THAT(cluster.objects().memory.avoided_by_all.emptying, IsEmpty());
}

TEST_F(TroubleTest, AnExceptionIsReportedAndMissingPodsStillCount) {
  addServices(2);
  cluster.registry_down = true;
  runUntilEvictions(3);
  cluster.throws = true;
  cluster.tick(5s);
  EXPECT_THAT(state(), HasSubstr("an internal error"));
  EXPECT_EQ(metric("errors_total", "cause=exception"), 1);
  cluster.throws = false;
  EXPECT_EQ(mostMissingIn(20min), 5U);
}

TEST_F(TroubleTest, WithRoutingPodsOfGkesDefaultSchedulerMayMove) {
  configure("routing: {schedulerName: stowage-scheduler}");
  cluster.setNode(node("a"));
  cluster.setNode(node("b"));
  cluster.add(makePod("web").scheduler("gke.io/optimize-utilization-scheduler").edit(),
              {"a", "keep"});
  cluster.add(makePod("batch").scheduler("volcano").edit(), {"b", "keep"});
  cluster.tick(1s);
  EXPECT_EQ(cluster.plan().steps.at(0).node, "a");
  EXPECT_EQ(cluster.plan().kept.at(0).message, "it names the scheduler volcano");
}

}  // namespace
}  // namespace stowage::testing
