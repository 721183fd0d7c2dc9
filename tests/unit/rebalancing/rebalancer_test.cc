// Tests the rebalancer, which moves pods to empty their nodes, together with the scheduler.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kubeapi/kept_annotations.h"
#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"
#include "testing/builders/print.h"
#include "testing/rebalancing/invariants.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;
using rebalancing::Phase;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

// The nodes a, b and c have four cores each. Only a can be removed, and c is fuller than b.
class RebalancerTest : public ::testing::Test {
 protected:
  RebalancerTest() {
    configure("");
    for (const char* name : {"a", "b", "c"}) cluster.setNode(node(name));
    cluster.add(makePod("job").owner("Job", "job").cpu("1").edit(), {"b", "c", "c"});
  }
  static NodeBuilder node(const std::string& name) {
    NodeBuilder node = makeNode(name).cpu("4").memory("16Gi").zone(name == "c" ? "2" : "1");
    return name == "b" || name == "c" ? node.label(kubeapi::kScaleDownDisabled, "true") : node;
  }
  static PodBuilder movable(const std::string& name) {
    PodBuilder pod = makePod(name);
    pod.edit().meta.annotations.set("stowage.dev/movable", "true");
    return pod;
  }
  // Headroom (spare capacity for a node failure) is not required, because it would prevent the
  // removal of any of the three nodes.
  void configure(const std::string& more, const std::string& mode = "Enabled") {
    cluster.configure("rebalancing: {interval: 1m, relax: [Headroom], mode: " + mode + ", " + more +
                      "}");
  }
  ModelWorkload& web(PodBuilder pod = makePod("web")) {
    return cluster.add(pod.cpu("1").edit(), {"a", "c"});
  }
  void runUntilReserved() {
    for (int i = 0; i < 100 && cluster.nominatedOn("b").empty(); ++i) cluster.tick(5s);
    ASSERT_FALSE(cluster.nominatedOn("b").empty());
  }
  std::vector<std::string> reasons() const {
    std::vector<std::string> all;
    all.reserve(cluster.events.node_events.size());
    for (const auto& event : cluster.events.node_events) all.push_back(event.reason);
    return all;
  }
  std::string lastNote() const {
    return reasons().empty() ? "" : cluster.events.node_events.back().note;
  }
  std::string whyStays() {
    cluster.killLeader();
    cluster.tick(1s);
    const auto& kept = cluster.plan().kept.at(0);
    return kept.node == "a" ? kept.cause : "";
  }
  std::vector<Symbol> nodesOf(const ModelWorkload& workload) const {
    std::multiset<Symbol> all;
    for (const Symbol& name : workload.pods) all.insert(cluster.pods.at(name).node());
    return {all.begin(), all.end()};
  }
  double metric(const std::string& name, const std::string& labels = "") const {
    return cluster.metrics.value("stowage_rebalancer_" + name, labels);
  }

  ModelCluster cluster{""};
};

TEST_F(RebalancerTest, AMoveMayStrandResourcesIfThatEmptiesTheNode) {
  cluster.add(makePod("cache").owner("Job", "cache").memory("8Gi").edit(), {"c"});
  // The scheduler's scores prefer b for `first`, but b is the only node where `second` fits.
  const ModelWorkload& first =
      cluster.add(movable("first").cpu("1500m").memory("8Gi").edit(), {"a"});
  const ModelWorkload& second = cluster.add(movable("second").cpu("2100m").edit(), {"a"});
  cluster.run(5min);
  EXPECT_THAT(nodesOf(first), ElementsAre("c"));
  EXPECT_THAT(nodesOf(second), ElementsAre("b"));
}

TEST_F(RebalancerTest, EmptiesTwoNodesWithSmallPodsRatherThanOneWithALargePod) {
  const auto add = [&](const std::string& name, const char* cpu, const std::string& on) {
    PodBuilder pod = movable(name);
    pod.edit().spec.node_selector.set("topology.kubernetes.io/zone", "2");
    cluster.add(pod.cpu(cpu).edit(), {on});
  };
  add("large", "2", "a");
  for (const char* name : {"d", "e"}) {
    cluster.setNode(node(name));
    // These pods can run only on c, so the plan also keeps capacity there for their requests to
    // grow.
    for (const char* pod : {"one-", "two-"}) add(std::string(pod) + name, "300m", name);
  }
  cluster.run(10min);
  EXPECT_EQ(metric("empty_nodes"), 2);
}

TEST_F(RebalancerTest, DryRunPlansTheMoveThatEnabledModeCarriesOut) {
  const ModelWorkload& workload = web();
  configure("", "DryRun");
  cluster.run(5min);
  EXPECT_EQ(cluster.evictions, 0U);
  EXPECT_EQ(cluster.plan().steps.at(0).moves.at(0).to, "b");
  EXPECT_EQ(metric("planned_cost"), 6);
  const std::string json = planJson(cluster.plan());
  EXPECT_EQ(planJson(rebalancing::planFromJson(json).value()), json);

  configure("");
  cluster.run(5min);
  EXPECT_THAT(nodesOf(workload), ElementsAre("b", "c"));
  EXPECT_THAT(reasons(), ElementsAre("RebalancePlanned", "EmptyingNode", "NodeEmptied"));
  EXPECT_EQ(cluster.events.events.at(0).note,
            "Moving from node a to node b, so that a can be removed");
  EXPECT_EQ(cluster.events.events.at(1).reason, "Moved");
  EXPECT_EQ(metric("moves_total", "result=on_target"), 1);
  EXPECT_EQ(metric("freed_cost_total"), 6);
  EXPECT_EQ(metric("empty_nodes"), 1);

  cluster.add(makePod("other").edit(), {"a"});
  cluster.run(1min);
  EXPECT_EQ(metric("nodes_total", "result=refilled"), 1);
}

TEST_F(RebalancerTest, MovesOnlyPodsWhoseReplacementsAreRoutedToStowage) {
  web(makePod("web").annotation("stowage.dev/routed", "true"));
  EXPECT_EQ(whyStays(), "NotRouted");
  configure("routing: {schedulerName: stowage-scheduler, excludedNamespaces: [default]}");
  EXPECT_EQ(whyStays(), "NotRouted");
  configure("routing: {schedulerName: stowage-scheduler}");
  EXPECT_EQ(whyStays(), "");
  cluster.setNamespace("default", labels({{"stowage.dev/schedule", "true"}}));
  EXPECT_EQ(whyStays(), "NotOptedIn");
  configure("routing: {schedulerName: stowage-scheduler, excludedNamespaces: [default]}");
  EXPECT_EQ(whyStays(), "NotRouted") << "the label would not help";
}

TEST_F(RebalancerTest, AllNamespacesRespectsOptOutsAndExcludesSystemPods) {
  web(makePod("web").annotation("stowage.dev/routed", "true"));
  cluster.configure(
      "allNamespaces: true\nrebalancing: {interval: 1m, relax: [Headroom], mode: Enabled, routing: "
      "{schedulerName: stowage-scheduler}}");
  cluster.setNamespace("default", labels({{"stowage.dev/schedule", "false"}}));
  EXPECT_EQ(whyStays(), "NotRouted");
  cluster.setNamespace("default", labels({{"stowage.dev/rebalance", "no"}}));
  EXPECT_EQ(whyStays(), "NotOptedIn");
  cluster.setNamespace("default", {});
  EXPECT_EQ(whyStays(), "");
  web(makePod("typha").label("k8s-app", "calico-typha"));
  EXPECT_EQ(whyStays(), "NotOptedIn");
}

TEST_F(RebalancerTest, EvictsASingleReplicaOnlyWithTheMovableAnnotation) {
  cluster.add(makePod("one")
                  .owner("StatefulSet", "one")
                  .annotation("cluster-autoscaler.kubernetes.io/safe-to-evict", "true")
                  .edit(),
              {"a"});
  EXPECT_EQ(whyStays(), "OnlyReplica");
  cluster.edit(cluster.pods.at("one-0"),
               [](kubeapi::Pod& pod) { pod.meta.annotations.set("stowage.dev/movable", "true"); });
  EXPECT_EQ(whyStays(), "");
}

TEST_F(RebalancerTest, SkipsUnselectedNodesAndPodsThatNeedAnExtender) {
  web();
  configure("nodeSelector: {pool: batch}");
  EXPECT_EQ(whyStays(), "NotSelected");
  cluster.configure(
      "rebalancing: {mode: DryRun}\nextenders: [{urlPrefix: 'http://x', filterVerb: f}]");
  EXPECT_EQ(whyStays(), "NotSimulated");
}

TEST_F(RebalancerTest, KeepsPodsOnTheirArchitectureAndOffSpotNodes) {
  web();
  EXPECT_EQ(whyStays(), "");
  cluster.setNode(node("b").label("kubernetes.io/arch", "arm64"));
  EXPECT_EQ(whyStays(), "ReplicasTogether");
  cluster.setNode(node("b").label("karpenter.sh/capacity-type", "spot"));
  EXPECT_EQ(whyStays(), "ReplicasTogether");
}

TEST_F(RebalancerTest, KeepsAPodOnANodeThatItPrefers) {
  web(makePod("web").preferNode(1, "kubernetes.io/hostname", kubeapi::SelectorOperator::kIn,
                                {"a"}));
  EXPECT_EQ(whyStays(), "Preference");
}

TEST_F(RebalancerTest, WaitsForAllRevisionsOfADeployment) {
  web(makePod("old").owner("ReplicaSet", "web-1").label("pod-template-hash", "1"));
  cluster
      .add(makePod("new")
               .owner("ReplicaSet", "web-2")
               .label("pod-template-hash", "2")
               .cpu("9")
               .edit())
      .replicas = 1;
  EXPECT_EQ(whyStays(), "Rollout");
  cluster.may_read_controllers = false;
  EXPECT_EQ(whyStays(), "NotReady");
}

TEST_F(RebalancerTest, WaitsForTheCanaryOfAnArgoRollout) {
  const auto revision = [](const std::string& hash) {
    return makePod(hash)
        .owner("ReplicaSet", "web-" + hash)
        .label("rollouts-pod-template-hash", hash);
  };
  web(revision("stable"));
  cluster.add(revision("canary").cpu("9").edit()).replicas = 1;
  EXPECT_EQ(whyStays(), "Rollout");
  cluster.may_read_controllers = false;
  EXPECT_EQ(whyStays(), "NotReady");
}

TEST_F(RebalancerTest, ContinuesIfAScaleDownDeletesTheReplacement) {
  ModelWorkload& workload = cluster.add(makePod("web").cpu("100m").edit(), {"a", "a", "b", "c"});
  workload.startup = 1min;
  for (int i = 0; i < 100 && cluster.evictions == 0; ++i) cluster.tick(5s);
  cluster.run(30s);
  const auto starting =
      std::ranges::find_if(cluster.pods, [](const auto& each) { return !each.second.ready; });
  ASSERT_TRUE(starting != cluster.pods.end());
  --workload.replicas;
  cluster.terminate(starting->second);
  cluster.run(4min);
  EXPECT_THAT(reasons(), ElementsAre("EmptyingNode", "NodeEmptied"));
  EXPECT_EQ(cluster.evictions, 2U);
  EXPECT_EQ(metric("moves_total", "result=failed"), 0);
}

TEST_F(RebalancerTest, SaysThatAPodOfAStatefulSetTerminatesTooSlowly) {
  web(makePod("db").owner("StatefulSet", "db")).grace = 1h;
  cluster.run(13min);
  EXPECT_THAT(lastNote(), HasSubstr("it did not terminate within the moveTimeout of 10m"));
  EXPECT_EQ(cluster.plan().earlier.at(0).step.phase, Phase::kFailed);
}

TEST_F(RebalancerTest, SaysThatPodsStillTerminateOnAnEmptiedNode) {
  web().grace = 1h;
  cluster.run(13min);
  EXPECT_THAT(lastNote(), HasSubstr("1 pod; evicted pods are still terminating"));
}

TEST_F(RebalancerTest, LaterPlansShowTheMovesOfEarlierOnes) {
  web();
  cluster.run(10min);
  const auto plan = rebalancing::planFromJson(planJson(cluster.plan())).value();
  ASSERT_EQ(plan.earlier.size(), 1U);
  EXPECT_LT(plan.earlier[0].planned, plan.planned);
  EXPECT_EQ(plan.earlier[0].step.moves.at(0).phase, Phase::kSucceeded);
  EXPECT_EQ(planJson(plan), planJson(cluster.plan()));
}

TEST_F(RebalancerTest, APodWithResourceClaimsKeepsItsNode) {
  PodBuilder pod = makePod("web");
  pod.edit().spec.has_resource_claims = true;
  web(pod);
  EXPECT_EQ(whyStays(), "ResourceClaims");
}

TEST_F(RebalancerTest, NamesEachVolumeThatPreventsAMove) {
  PodBuilder pod = makePod("web").annotation(
      "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes", "tmp");
  pod.edit().spec.local_volumes = {{"cache", false}, {"tmp", false}, {"logs", true}};
  web(pod);
  EXPECT_EQ(whyStays(), "LocalData");
  EXPECT_EQ(cluster.plan().kept.at(0).message,
            "it would lose the data of emptyDir cache; it would lose the data of hostPath logs");
}

TEST_F(RebalancerTest, AReplacementWaitsForTheOldPodWithoutBecomingUnschedulable) {
  ModelWorkload& workload =
      web(makePod("web").antiAffinity("app=web", "topology.kubernetes.io/zone"));
  workload.grace = 1min;
  const Invariants seen(cluster);
  runUntilReserved();
  cluster.run(30s);
  EXPECT_EQ(cluster.podsOn("").at(0)->object->status.nominated_node, "b");
  cluster.run(1min);
  EXPECT_THAT(nodesOf(workload), ElementsAre("b", "c"));
  EXPECT_EQ(seen.unschedulable_pods, 0U);
}

TEST_F(RebalancerTest, APodMovesAlongWithThePodThatItsAffinityRequires) {
  cluster.add(makePod("db").cpu("1").edit(), {"a", "c"}).startup = 20s;
  const ModelWorkload& workload = web(makePod("web").affinity("app=db", "kubernetes.io/hostname"));
  cluster.run(5min);
  EXPECT_THAT(nodesOf(workload), ElementsAre("b", "c"));
  EXPECT_EQ(metric("moves_total", "result=on_target"), 2);
}

TEST_F(RebalancerTest, NewPodsAvoidHotNodesAndTheNodeBeingEmptiedIfOthersFit) {
  web();
  runUntilReserved();
  cluster.setHotNodes({"c"});
  ModelWorkload& other = cluster.add(makePod("other").owner("Job", "other").cpu("1").edit());
  std::string order;
  for (int i = 0; i < 7; ++i) {
    const ModelPod& pod = cluster.createPod(other);
    cluster.settle();
    order += pod.node().str();
  }
  EXPECT_EQ(order, "bbaaacb") << "the last one takes the reserved room";
  cluster.run(10s);
  EXPECT_EQ(cluster.evictions, 0U);
  EXPECT_THAT(lastNote(), HasSubstr("another pod needed the capacity on b"));
}

TEST_F(RebalancerTest, EmptiesNoFurtherNodeIfNewPodsHaveTakenTheHeadroom) {
  cluster.configure("rebalancing: {interval: 1m, mode: Enabled}");
  for (const char* name : {"d", "e"}) cluster.setNode(node(name));
  cluster.add(makePod("other").owner("Job", "other").cpu("1").edit(), {"d"});
  web();
  cluster.add(makePod("api").cpu("1").edit(), {"d", "e"});
  for (int i = 0; i < 100 && cluster.evictions == 0; ++i) cluster.tick(5s);
  ASSERT_EQ(cluster.plan().steps.size(), 2U);
  cluster.add(makePod("late").owner("Job", "late").cpu("500m").edit(), {"b"});
  cluster.run(10min);
  EXPECT_EQ(cluster.evictions, 1U);
  EXPECT_EQ(cluster.plan().kept.size(), 4U);
}

TEST_F(RebalancerTest, LogsEveryDroppedStepWithItsReason) {
  configure("maxConcurrentNodes: 1");
  for (const char* name : {"d", "e", "f"}) cluster.setNode(node(name));
  cluster.add(makePod("web").cpu("100m").edit(), {"a", "c", "d", "e", "f"});
  for (int i = 0; i < 100 && cluster.evictions == 0; ++i) cluster.tick(5s);
  const auto steps = cluster.plan().steps;
  ASSERT_EQ(steps.size(), 4U);
  cluster.add(makePod("late").owner("Job", "late").edit(), {steps[1].node});
  ::testing::internal::CaptureStderr();
  cluster.run(10min);
  const std::string log = ::testing::internal::GetCapturedStderr();
  // The second step is dropped because of the new pod, and the third step starts instead. The
  // fourth is dropped when a new plan is made.
  for (const auto& step : {steps[1], steps[3]}) {
    EXPECT_THAT(log, ::testing::ContainsRegex("plan step dropped node=\"" + step.node.str() +
                                              "[^\n]*it has arrived after the plan"));
  }
}

TEST_F(RebalancerTest, EvictsNoPodIfItsTargetIsNowInTheZoneOfTheOtherReplica) {
  web();
  runUntilReserved();
  cluster.setNode(node("b").zone("2"));
  cluster.run(5min);
  EXPECT_EQ(cluster.evictions, 0U);
  EXPECT_EQ(whyStays(), "Zones");
}

TEST_F(RebalancerTest, EvictsNothingIfOneDryRunFails) {
  web();
  cluster.add(makePod("db").edit(), {"a", "c"}).denies_evictions = true;
  cluster.run(3min);
  EXPECT_EQ(cluster.evictions, 0U);
  EXPECT_THAT(lastNote(), HasSubstr("a webhook denied the request"));
  EXPECT_THAT(cluster.nominatedOn("b"), IsEmpty());
}

TEST_F(RebalancerTest, ResumesOnceItIsPermittedToEvict) {
  web();
  cluster.api_fault = rebalancing::EvictionResult::Outcome::kNoPermission;
  cluster.run(90s);
  EXPECT_THAT(cluster.plan().state, HasSubstr("no pod can be evicted"));
  cluster.api_fault.reset();
  cluster.run(1min);
  EXPECT_EQ(cluster.evictions, 1U);
}

TEST_F(RebalancerTest, AWorkloadThatCannotCreatePodsLosesOnlyOne) {
  cluster.add(makePod("web").cpu("100m").edit(), {"a", "a", "b", "c"}).over_quota = true;
  cluster.run(3h, 1min);
  EXPECT_EQ(cluster.evictions, 1U);
  EXPECT_THAT(cluster.plan().kept.at(0).message, HasSubstr("still lacks a pod"));
}

TEST_F(RebalancerTest, BacksOffIfTheReplacementReturnsToTheSameNode) {
  web().pod.spec.node_name = "a";
  cluster.run(48h, 2min);
  EXPECT_LE(cluster.evictions, 5U);
  EXPECT_THAT(lastNote(), HasSubstr("came back to this node"));
}

TEST_F(RebalancerTest, WithdrawsAMoveRequestIfTheOperatorDoesNotAct) {
  web(makePod("db").owner("StatefulGroup", "db").antiAffinity("app=db", "kubernetes.io/hostname"));
  cluster.operator_runs = false;
  cluster.run(2min);
  EXPECT_TRUE(cluster.pods.at("db-0").move_requested);
  EXPECT_THAT(cluster.plan().steps.at(0).message, HasSubstr("waiting for the operator"));
  cluster.run(2min);
  EXPECT_FALSE(cluster.pods.at("db-0").move_requested);
  EXPECT_EQ(cluster.pods.at("db-0").node(), "a");
  EXPECT_THAT(lastNote(), HasSubstr("the operator has not begun"));
}

TEST_F(RebalancerTest, SaysWhatItWaitsFor) {
  web();
  configure("windows: [{days: [Sun]}]");
  cluster.run(90s);
  EXPECT_EQ(metric("paused", "reason=window"), 1);
  cluster.setNode(node("spare"));
  configure("maxEmptyNodes: 1");
  cluster.run(90s);
  EXPECT_THAT(cluster.plan().state, HasSubstr("removal of empty nodes, such as spare"));
  EXPECT_EQ(cluster.plan().steps.back().phase, Phase::kPending);
  cluster.removeNode("spare");
  cluster.run(1min);
  EXPECT_EQ(cluster.evictions, 1U);
}

}  // namespace
}  // namespace stowage::testing
