// Comparisons of policies, and removed nodes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "simulation/compare.h"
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
                          Pair("consolidate", 2), Pair("pack", 2)));
  for (const Occupation& each : comparison.occupations) EXPECT_EQ(each.waiting, 1U) << each.name;
  EXPECT_THAT(comparison.occupations.back().example, HasSubstr("4 Insufficient cpu"));
  EXPECT_EQ(comparison.occupations.back().cores_in_use, 8);
  EXPECT_EQ(comparison.occupations.front().cost_in_use,
            2 * comparison.occupations.back().cost_in_use);
  EXPECT_NEAR(comparison.occupations.front().loads.front().cpu, 1.1 / 4, 1e-9);
}

// Stowage refuses resource claims, and a file may lack claims. These pods run all the same.
TEST(Compare, PodsThatCannotBeSimulatedKeepTheirNodesInUse) {
  SmallCluster cluster;
  cluster.node("n1").node("n2").node("n3");
  testing::PodBuilder devices = testing::makePod("devices").owner("ReplicaSet", "a").node("n1");
  devices.edit().spec.has_resource_claims = true;
  cluster.snapshot.objects.put(devices.build());
  cluster.snapshot.objects.put(
      testing::makePod("db").owner("StatefulSet", "db").claim("data").node("n2").build());
  const Comparison comparison = compare(cluster.snapshot, knownPolicies());
  EXPECT_EQ(comparison.not_simulated, 2U);
  EXPECT_THAT(comparison.example, HasSubstr("default/devices: spec.resourceClaims"));
  for (const Occupation& each : comparison.occupations) {
    EXPECT_EQ(each.nodes_in_use, 2U) << each.name;
    EXPECT_EQ(each.waiting, 0U) << each.name;
  }
  EXPECT_EQ(removeNodes(cluster.snapshot, {"n2"}, nullptr)->moves.at(0).why,
            "its PersistentVolumeClaim data was not read");
}

TEST(Compare, ARecreatedPodGetsANewEphemeralVolume) {
  SmallCluster cluster;
  cluster.node("n1").node("n2");
  testing::PodBuilder pod = testing::makePod("p").uid("1").owner("ReplicaSet", "a").node("n1");
  kubeapi::PodVolume& volume = pod.edit().spec.volumes.emplace_back();
  volume.name = "scratch";
  volume.kind = kubeapi::PodVolume::Kind::kEphemeral;
  cluster.snapshot.objects.put(pod.build());
  auto claim = std::make_shared<kubeapi::PersistentVolumeClaim>();
  claim->meta.ns = "default";
  claim->meta.name = "p-scratch";
  claim->meta.owners.push_back({"v1", "Pod", "p", "1", true});
  cluster.snapshot.objects.put<kubeapi::PersistentVolumeClaim>(claim);
  const Comparison comparison = compare(cluster.snapshot, knownPolicies());
  EXPECT_EQ(comparison.rescheduled, 1U);
  for (const Occupation& each : comparison.occupations) EXPECT_EQ(each.example, "") << each.name;
  EXPECT_EQ(removeNodes(cluster.snapshot, {"n1"}, nullptr)->moves.at(0).to, "n2");
}

TEST(Compare, ThreadsChangeNothingButTheTimeAndReportOneProgress) {
  SmallCluster cluster;
  for (int i = 0; i < 20; ++i) cluster.node("n" + std::to_string(i), "16");
  for (int i = 0; i < 1000; ++i)
    cluster.pod("p" + std::to_string(i), "", i % 3 == 0 ? "300m" : "100m");
  std::vector<std::size_t> reports;
  const Progress progress = [&](std::string_view, std::size_t done, std::size_t all) {
    reports.push_back(done);
    EXPECT_EQ(all, 4000U);
  };
  EXPECT_EQ(nodesInUse(compare(cluster.snapshot, knownPolicies(), progress, 3)),
            nodesInUse(compare(cluster.snapshot, knownPolicies())));
  EXPECT_THAT(reports, ElementsAre(500, 1000, 1500, 2000, 2500, 3000, 3500, 4000));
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

TEST(PlanRemovals, RemovesSmallNodesBesideAnEmptierLargeOneThatMustStay) {
  SmallCluster cluster;
  cluster.node("large", "64").pod("a", "large", "16");
  for (const char* node : {"s1", "s2", "s3", "s4"})
    cluster.node(node).pod(std::string("b-") + node, node, "2");
  const RemovalPlan plan = planRemovals(cluster.snapshot, nullptr);
  EXPECT_EQ(plan.steps.size(), 4U);
  ASSERT_EQ(plan.kept.size(), 1U);
  EXPECT_EQ(plan.kept[0].node, "large");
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

}  // namespace
}  // namespace stowage::simulation
