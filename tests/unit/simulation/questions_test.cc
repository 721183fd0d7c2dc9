// Comparisons of policies, removed nodes and what fits.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "simulation/compare.h"
#include "simulation/fit.h"
#include "simulation/removal.h"
#include "unit/simulation/small_cluster.h"

namespace stowage::simulation {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;

std::vector<std::pair<std::string, std::size_t>> nodesInUse(const Comparison& comparison) {
  std::vector<std::pair<std::string, std::size_t>> all;
  for (const Occupation& each : comparison.occupations)
    all.emplace_back(each.name, each.nodes_in_use);
  return all;
}

TEST(Compare, PlacesAllButDaemonPodsAnew) {
  SmallCluster cluster;
  for (const char* node : {"n1", "n2", "n3", "n4"}) {
    cluster.node(node);
    cluster.pod(std::string("daemon-") + node, node, "100m", "DaemonSet");
    cluster.pod(std::string("a-") + node, node);
  }
  cluster.pod("waits", "", "5");
  const Comparison comparison = compare(cluster.snapshot, knownPolicies());
  EXPECT_EQ(comparison.nodes, 4U);
  EXPECT_EQ(comparison.rescheduled, 5U);
  EXPECT_EQ(comparison.stay, 4U);
  EXPECT_THAT(nodesInUse(comparison),
              ElementsAre(Pair("today", 4), Pair("kube-scheduler", 4), Pair("most-allocated", 2),
                          Pair("consolidate", 2), Pair("pack", 4)));
  for (const Occupation& each : comparison.occupations) EXPECT_EQ(each.waiting, 1U) << each.name;
  EXPECT_THAT(comparison.occupations.back().example, HasSubstr("4 Insufficient cpu"));
  EXPECT_NEAR(comparison.occupations.front().loads.front().cpu, 1.1 / 4, 1e-9);
}

// "pod>node", or "pod: why".
std::vector<std::string> texts(const std::vector<Move>& moves) {
  std::vector<std::string> all;
  for (const Move& move : moves) {
    const std::string name = move.pod->meta.name.str();
    all.push_back(move.to.empty() ? name + ": " + move.why : name + ">" + move.to.str());
  }
  return all;
}

TEST(RemoveNodes, ShowsWherePodsGoAndWhatStopsADrain) {
  SmallCluster cluster;
  cluster.node("n1").node("n2", "2");
  cluster.pod("a", "n1").pod("large", "n1", "3").pod("daemon", "n1", "100m", "DaemonSet");
  const auto removal = removeNodes(cluster.snapshot, {"n1"}, nullptr);
  ASSERT_TRUE(removal.has_value());
  EXPECT_THAT(texts(removal->moves),
              ElementsAre("a>n2", HasSubstr("large: 0/2 nodes are available: 1 Insufficient cpu, 1 "
                                            "node(s) were unschedulable")));
  EXPECT_EQ(removal->unplaced, 1U);
  EXPECT_THAT(removal->obstacles, IsEmpty());
  EXPECT_THAT(removeNodes(cluster.snapshot, {"n9"}, nullptr).error().message(),
              HasSubstr("there is no node n9"));

  cluster.pod("bare", "n2", "100m", "").budget("a", 0);
  const auto both = removeNodes(cluster.snapshot, {"n1", "n2"}, nullptr);
  ASSERT_EQ(both->obstacles.size(), 2U);
  EXPECT_EQ(both->obstacles.front().why, "PodDisruptionBudget budget-a allows no disruption");
  EXPECT_EQ(both->obstacles.back().why, "no controller creates it again");
}

TEST(PlanRemovals, RemovesTheEmptiestNodesAndMovesEachPodOnce) {
  SmallCluster cluster;
  cluster.node("full").node("half").node("small").node("empty").node("bare").node("guarded");
  cluster.pod("a1", "full").pod("a2", "full").pod("a3", "full");
  cluster.pod("b1", "half").pod("b2", "half");
  cluster.pod("c1", "small");
  cluster.pod("d1", "bare", "4", "");
  cluster.pod("e1", "guarded", "4").budget("e", 0);
  const RemovalPlan plan = planRemovals(cluster.snapshot, nullptr);
  ASSERT_EQ(plan.steps.size(), 2U);
  EXPECT_EQ(plan.steps[0].node, "empty");
  EXPECT_THAT(plan.steps[0].moves, IsEmpty());
  EXPECT_EQ(plan.steps[1].node, "small");
  EXPECT_EQ(plan.moves, 1U);
  std::vector<std::string> kept;
  for (const auto& each : plan.kept) kept.push_back(each.node.str() + ": " + each.why);
  EXPECT_THAT(kept, ::testing::IsSupersetOf(
                        {HasSubstr("bare: pod default/d1: no controller creates it again"),
                         HasSubstr("guarded: pod default/e1: PodDisruptionBudget budget-e")}));
  EXPECT_EQ(kept.size(), 4U);
}

// By resources alone one node could go, but its pod may run nowhere else.
TEST(PlanRemovals, KeepsANodeWhosePodFitsNowhereElse) {
  SmallCluster cluster;
  cluster.node("n1").node("n2").node("n3");
  cluster.pod("a", "n1").pod("b", "n2", "2").pod("c", "n3", "3");
  cluster.snapshot.objects.put(testing::makePod("a")
                                   .cpu("1")
                                   .owner("ReplicaSet", "owner")
                                   .nodeSelector("kubernetes.io/hostname", "n1")
                                   .node("n1")
                                   .build());
  const RemovalPlan plan = planRemovals(cluster.snapshot, nullptr);
  ASSERT_EQ(plan.steps.size(), 1U);
  EXPECT_EQ(plan.steps[0].node, "n2");
  EXPECT_THAT(texts(plan.steps[0].moves), ElementsAre("b>n1"));
}

// karpenter#9207: fifty half-empty nodes, and why can none go?
TEST(PlanRemovals, SaysWhyHalfEmptyNodesStay) {
  SmallCluster cluster;
  for (int i = 0; i < 50; ++i) {
    const std::string node = "n" + std::to_string(i);
    cluster.node(node).pod((i % 2 == 0 ? "a" : "b") + node, node, "2100m");
  }
  cluster.budget("a", 0);
  const RemovalPlan plan = planRemovals(cluster.snapshot, nullptr);
  EXPECT_THAT(plan.steps, IsEmpty());
  ASSERT_EQ(plan.kept.size(), 50U);
  for (const RemovalPlan::Kept& kept : plan.kept) {
    const bool guarded = std::stoi(kept.node.str().substr(1)) % 2 == 0;
    EXPECT_THAT(
        kept.why,
        guarded
            ? ::testing::Matcher<std::string>(HasSubstr("budget-a allows no disruption"))
            : ::testing::AnyOf(HasSubstr("Insufficient cpu"), HasSubstr("no room for its pods")));
  }
}

std::vector<Workload> workloads(const std::string& yaml, const Snapshot& snapshot = {}) {
  TextWindow text{std::string(yaml)};
  auto read = readManifest(text, "job.yaml", manifestOptions(snapshot));
  EXPECT_TRUE(read.has_value()) << read.error().message();
  return read ? *read : std::vector<Workload>();
}

constexpr const char* kDeployment = R"(
kind: Deployment
apiVersion: apps/v1
metadata: {name: web}
spec:
  replicas: 3
  template:
    metadata: {labels: {app: web}}
    spec:
      schedulerName: stowage-scheduler
      containers:
      - name: web
        image: web
        resources: {limits: {cpu: 1500m}}
)";

TEST(Fit, CountsWhatElseFits) {
  SmallCluster cluster;
  cluster.node("n1").node("n2").node("n3", "3");
  const Fit found = fit(cluster.snapshot, workloads(kDeployment), nullptr);
  EXPECT_EQ(found.unplaced, 0U);
  EXPECT_EQ(found.pods.size(), 3U);
  EXPECT_EQ(found.pods.front().pod->meta.name, "web-0");
  EXPECT_EQ(found.more, 3U);
  EXPECT_FALSE(found.more_than_that);
  EXPECT_THAT(found.limit, HasSubstr("3 Insufficient cpu"));
}

TEST(Fit, CountsCopiesOfSeveralWorkloads) {
  SmallCluster cluster;
  cluster.node("n1", "10");
  const std::string pod =
      "---\nkind: Pod\napiVersion: v1\nmetadata: {name: p}\nspec: {containers: [{name: c, "
      "resources: {requests: {cpu: 500m}}}]}\n";
  const Fit found = fit(cluster.snapshot, workloads(kDeployment + pod), nullptr);
  EXPECT_TRUE(found.counts_copies);
  EXPECT_EQ(found.more, 1U);
}

// kubernetes#32677: if every node's agent asks for more, does all else still fit?
TEST(Fit, ADaemonSetReplacesItsPodsOnEveryNodeThatSuitsIt) {
  SmallCluster cluster;
  cluster.node("roomy").node("full").pod("web", "full", "3");
  cluster.pod("d1", "roomy", "1", "DaemonSet").pod("d2", "full", "1", "DaemonSet");
  cluster.snapshot.objects.put(testing::makeNode("tainted")
                                   .cpu("4")
                                   .taint("gpu", "", kubeapi::TaintEffect::kNoSchedule)
                                   .build());
  const auto withCpu = [&](const std::string& cpu) {
    const std::string yaml =
        "{kind: DaemonSet, apiVersion: apps/v1, metadata: {name: owner}, spec: {template: {spec: {"
        "priorityClassName: system-node-critical, containers: [{resources: {limits: {cpu: " +
        cpu + "}}}]}}}}";
    return fit(cluster.snapshot, workloads("---\n" + yaml, cluster.snapshot), nullptr);
  };
  const Fit same = withCpu("1");
  EXPECT_EQ(same.pods.size(), 2U);
  EXPECT_EQ(same.unplaced, 0U);
  EXPECT_FALSE(same.counted_more);
  const Fit more = withCpu("2");
  ASSERT_EQ(more.unplaced, 1U);
  EXPECT_EQ(more.pods[0].node, "roomy");
  EXPECT_EQ(more.pods[1].pod->meta.name, "owner-full");
  ASSERT_EQ(more.preempted.size(), 1U);
  EXPECT_EQ(more.preempted.front()->meta.name, "web");
}

TEST(Fit, KubeSchedulerSpreadsThePodsOfADeploymentByDefault) {
  SmallCluster cluster;
  cluster.node("large", "64").node("small").pod("load", "small");
  const std::string yaml = std::string(kDeployment) + "  selector: {matchLabels: {app: web}}\n";
  const Fit found = fit(cluster.snapshot, workloads(yaml), findPolicy("kube-scheduler"));
  EXPECT_EQ(found.pods.at(0).node, "large");
  EXPECT_EQ(found.pods.at(1).node, "small");
}

TEST(Fit, SaysWhatPreemptionWouldDo) {
  SmallCluster cluster;
  cluster.node("n1").pod("low", "n1", "3");
  cluster.snapshot.priorities = {{"high", 1000}};
  const std::string yaml = std::string(kDeployment) + "      priorityClassName: high\n";
  const Fit found = fit(cluster.snapshot, workloads(yaml, cluster.snapshot), nullptr);
  EXPECT_EQ(found.unplaced, 3U);
  EXPECT_EQ(found.unplaced_after_preemption, 1U);
  ASSERT_EQ(found.preempted.size(), 1U);
  EXPECT_EQ(found.preempted.front()->meta.name, "low");
}

// The cluster provisions their volumes before a scheduler sees the pods.
TEST(Fit, ClaimsThatDoNotWaitForAPodHaveTheirVolumes) {
  SmallCluster cluster;
  cluster.node("n1");
  const std::string yaml = R"(
kind: StatefulSet
apiVersion: apps/v1
metadata: {name: db}
spec:
  replicas: 2
  template: {spec: {containers: [{name: c, resources: {requests: {cpu: 1}}}]}}
  volumeClaimTemplates:
  - metadata: {name: disk}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
)";
  const Fit found = fit(cluster.snapshot, workloads(yaml), nullptr);
  EXPECT_EQ(found.unplaced, 0U) << found.pods.front().message;
  EXPECT_EQ(found.more, 2U);
}

TEST(Manifest, MakesPodsAndClaimsOfAStatefulSetAndAJob) {
  Snapshot snapshot;
  const std::vector<Workload> read = workloads(R"(
kind: StatefulSet
apiVersion: apps/v1
metadata: {name: db, namespace: data}
spec:
  replicas: 2
  template: {spec: {hostNetwork: true, containers: [{name: c, ports: [{containerPort: 80}]}]}}
  volumeClaimTemplates:
  - metadata: {name: disk}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
kind: Job
apiVersion: batch/v1
metadata: {name: once}
spec: {parallelism: 8, completions: 5, template: {spec: {containers: [{name: c}]}}}
---
kind: ConfigMap
apiVersion: v1
metadata: {name: other}
)",
                                               snapshot);
  ASSERT_EQ(read.size(), 2U);
  EXPECT_EQ(read[0].name, "StatefulSet data/db");
  ASSERT_EQ(read[0].pods.size(), 2U);
  EXPECT_EQ(read[0].pods[1]->spec.volumes.front().claim_name, "disk-db-1");
  EXPECT_EQ(read[0].pods[1]->spec.containers.front().ports.front().host_port, 80);
  EXPECT_EQ(read[0].claims[1]->meta.name, "disk-db-1");
  EXPECT_EQ(read[1].pods.size(), 5U);
  EXPECT_EQ(read[1].pods[0]->spec.scheduler_name, "default-scheduler");
}

TEST(Manifest, SaysWhatIsWrongWithAFile) {
  const std::vector<std::pair<std::string, std::string>> table = {
      {"kind: ConfigMap\napiVersion: v1\n", "job.yaml has no Pod, Deployment"},
      {"kind: Job\napiVersion: batch/v1\nmetadata: {name: j}\n", "job.yaml:1: Job: spec.template"},
      {"kind: Job\napiVersion: batch/v1\nspec: {parallelism: many}\n", "its number of pods"},
      {"kind: Deployment\napiVersion: apps/v1\nmetadata: {name: a}\nspec: {replicas: 2, template: "
       "{metadata: [], spec: 7}}\n",
       "misplaced"},
      {"kind: Deployment\napiVersion: apps/v1\nspec: {replicas: 2000000}\n", "are too many"},
  };
  for (const auto& [yaml, says] : table) {
    TextWindow text{std::string(yaml)};
    const auto read = readManifest(text, "job.yaml", {});
    ASSERT_FALSE(read.has_value()) << says;
    EXPECT_THAT(read.error().message(), HasSubstr(says));
  }
}

}  // namespace
}  // namespace stowage::simulation
