// Tests that the minimum sizes of node groups are read from Cluster Autoscaler's status, and that
// the rebalancer respects them.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include "base/text.h"
#include "input/read/autoscaler_status.h"
#include "planning/rules/node_groups.h"
#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"
#include "testing/rebalancing/model_cluster.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::FieldsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;

std::string configMapOf(const std::string& status) {
  return R"({"data": {"status": )" + base::jsonString(status) + "}}";
}

TEST(AutoscalerStatusTest, ReadsBothFormats) {
  for (const char* text : {R"(time: 2025-03-01 14:00:00.5 +0200 EET
autoscalerStatus: Running
clusterWide:
  health: {nodeCounts: {registered: {total: 6}}}
nodeGroups:
- name: base
  health:
    nodeCounts:
      registered: {total: 6, ready: 5, unready: {total: 1}}
    minSize: 5
- health: {maxSize: 9}
  name: peak
)",
                           R"(Cluster-autoscaler status at 2025-03-01 12:00:00.5 +0000 UTC:
Cluster-wide:
  Health:      Healthy (ready=5 unready=1 registered=6 longUnregistered=0)

NodeGroups:
  Name:        base
  Health:      Healthy (ready=5 unready=1 (resourceUnready=0) registered=6 longUnregistered=2 cloudProviderTarget=8 (minSize=5, maxSize=9))
               LastProbeTime:      2025-03-01 12:00:00 +0000 UTC m=+238.2
  ScaleUp:     NoActivity (ready=5 cloudProviderTarget=8)

  Name:        peak
  Health:      Healthy (ready=0 registered=0 cloudProviderTarget=0 (minSize=0, maxSize=9))
)"}) {
    const auto status = input::readAutoscalerStatus(configMapOf(text));
    EXPECT_EQ(status->error, "");
    EXPECT_EQ(status->updated, base::parseTime("2025-03-01T12:00:00.5Z"));
    EXPECT_THAT(status->groups, ElementsAre(FieldsAre("base", 5U, 6U), FieldsAre("peak", 0U, 0U)));
  }
}

TEST(AutoscalerStatusTest, ReportsWhatItCannotRead) {
  for (const std::string& text : std::vector<std::string>{
           "", "hello", "a: b", "nodeGroups: [", "nodeGroups: [{health: {minSize: -1}}]",
           "nodeGroups: " + std::string(100'000, '['), "autoscalerStatus: Initializing",
           "Cluster-autoscaler status at now:\nInitializing",
           "Cluster-autoscaler status at :\nCluster-wide:\nName: a\nHealth: (minSize="}) {
    const auto status = input::readAutoscalerStatus(configMapOf(text));
    EXPECT_NE(status->error, "") << text.substr(0, 80);
    EXPECT_THAT(status->groups, IsEmpty());
  }
}

TEST(NodeGroupsTest, MatchesTheNamesOfEachPlatform) {
  const std::string uuid = "-0ac8d1f2-1111-2222-3333-444455556666";
  const std::string google =
      "https://www.googleapis.com/compute/v1/projects/p/zones/z/instanceGroups/";
  const auto labelled = [](const char* key, const char* value) {
    return makeNode("ip-10-0-0-1.ec2.internal").label(key, value).build();
  };
  const auto named = [](const char* name) { return makeNode(name).build(); };
  const std::vector<std::pair<std::string, kubeapi::NodePtr>> cases = {
      {"eks-web" + uuid, labelled("eks.amazonaws.com/nodegroup", "web")},
      {"eks-web-Two" + uuid, labelled("eks.amazonaws.com/nodegroup", "web-Two")},
      {"eksctl-web-nodegroup-ng-1-NodeGroup-AB12",
       labelled("alpha.eksctl.io/nodegroup-name", "ng-1")},
      {google + "gke-prod-main-1a2b3c4d-grp", named("gke-prod-main-1a2b3c4d-x7k2")},
      {google + "gke-prod-main-5e6f7a8b-grp", named("gke-prod-main-5e6f7a8b-x7k2")},
      {"aks-user-12345678-vmss", named("aks-user-12345678-vmss00000a")},
      {"akswin", named("akswin000001")},
      {"nodes-1a.prod.example.com", labelled("kops.k8s.io/instancegroup", "nodes-1a")},
      {google + "b-nodes-b-prod-k8s-local", labelled("kops.k8s.io/instancegroup", "nodes-b")},
      {"MachineDeployment/default/md", named("md-7f9cd-x7k2p")},
      {"MachineDeployment/default/md-large", named("md-large-7f9cd-x7k2p")},
      {"m-8-zone-a", named("m-8-zone-a-x7k2p")},
      {"Self-Managed", labelled("node-group", "Self-Managed")},
      {"spot", named("spot-1")}};
  snapshot::AutoscalerStatus status;
  std::vector nodes = {labelled("capacity", "spot"), labelled("karpenter.sh/nodepool", "web")};
  for (const auto& [name, node] : cases) {
    status.groups.push_back({name});
    nodes.push_back(node);
  }
  const auto members = planning::nodesOfGroups(status, nodes);
  for (std::size_t i = 0; i < cases.size(); ++i)
    EXPECT_TRUE(members[i] == std::vector{cases[i].second}) << cases[i].first;
}

TEST(NodeGroupsTest, AssignsUnmatchedNodesOnlyIfOneGroupAccountsForAllOfThem) {
  const auto first_of = [](const std::vector<snapshot::AutoscalerStatus::Group>& groups) {
    return planning::nodesOfGroups({groups}, {makeNode("ip-1").build(), makeNode("ip-2").build()})
        .front()
        .size();
  };
  EXPECT_EQ(first_of({{"asg", 1, 2}, {"unused", 0, 0}}), 2U);
  EXPECT_EQ(first_of({{"asg", 1, 1}}), 0U);
  EXPECT_EQ(first_of({{"asg", 1, 2}, {"other", 0, 2}}), 0U);
  EXPECT_EQ(first_of({{"MachineSet/a/ip", 1, 1}, {"MachineSet/b/ip", 1, 1}}), 0U);
}

// The nodes of the base group have fewer pods, so a plan without minimums empties them.
class PoolMinimumTest : public ::testing::Test {
 protected:
  PoolMinimumTest() {
    for (const char* name : {"base-1", "base-2", "peak-1", "peak-2"}) addNode(name);
    cluster.add(makePod("small").cpu("1").edit(), {"base-1", "base-2"});
    for (const char* name : {"web", "api", "db"})
      cluster.add(makePod(name).cpu("1").edit(), {"peak-1", "peak-2"});
  }
  void addNode(const char* name) { cluster.setNode(makeNode(name).cpu("8").memory("32Gi")); }
  void setMinimum(const char* group, int size, base::Duration age = {}) {
    cluster.autoscaler_status =
        configMapOf(fmt::format("time: {}\nnodeGroups: [{{name: {}, health: {{minSize: {}}}}}]",
                                base::formatTime(cluster.clock.wallNow() - age), group, size));
  }
  std::size_t podsOnPeakNodes() {
    cluster.run(10min);
    return cluster.podsOn("peak-1").size() + cluster.podsOn("peak-2").size();
  }

  ModelCluster cluster{
      "rebalancing: {interval: 1m, relax: [Headroom], mode: Enabled, maxEmptyNodes: 2}"};
};

TEST_F(PoolMinimumTest, WithoutAStatusTheEmptiestNodesAreEmptied) {
  EXPECT_EQ(podsOnPeakNodes(), 8U);
  EXPECT_THAT(cluster.plan().notes, Not(Contains(HasSubstr("minimum"))));
}

TEST_F(PoolMinimumTest, AGroupAtItsMinimumTakesThePodsOfOthers) {
  setMinimum("base", 2);
  cluster.run(10s);
  ASSERT_THAT(cluster.plan().kept, SizeIs(2));
  EXPECT_EQ(cluster.plan().kept[0].message, "its node group base needs at least 2 nodes");
  EXPECT_EQ(podsOnPeakNodes(), 0U);
  EXPECT_THAT(cluster.plan().notes, Not(Contains(HasSubstr("minimum"))));
}

TEST_F(PoolMinimumTest, AFinishedJobKeepsItsNodeUnlessAnAutoscalerRuns) {
  cluster.setNode(makeNode("large").cpu("32").memory("128Gi"));
  PodBuilder job = makePod("nightly").owner("Job", "nightly").cpu("20").node("large");
  job.edit().status.phase = "Succeeded";
  cluster.succeeded_pods = std::vector{job.build()};
  const auto is_kept = Contains(::testing::Field(&rebalancing::Plan::Kept::cause, "FuturePod"));
  cluster.run(10s);
  EXPECT_THAT(cluster.plan().kept, is_kept);
  setMinimum("base", 1);
  cluster.run(10min);
  EXPECT_THAT(cluster.plan().kept, Not(is_kept));
}

TEST_F(PoolMinimumTest, NodesAboveTheMinimumCanBeEmptied) {
  setMinimum("base", 1);
  EXPECT_EQ(podsOnPeakNodes(), 4U);
}

TEST_F(PoolMinimumTest, EmptyNodesWithinTheMinimumDoNotCountTowardsMaxEmptyNodes) {
  for (const char* name : {"base-3", "base-4"}) addNode(name);
  setMinimum("base", 4);
  EXPECT_EQ(podsOnPeakNodes(), 0U);
}

TEST_F(PoolMinimumTest, TheMinimumStillAppliesWhileTheAutoscalerRestarts) {
  setMinimum("base", 2);
  cluster.run(10s);
  cluster.autoscaler_status = configMapOf("autoscalerStatus: Initializing");
  EXPECT_EQ(podsOnPeakNodes(), 0U);
  EXPECT_THAT(cluster.plan().notes, Contains(HasSubstr("sizes are those of an earlier plan")));
}

TEST_F(PoolMinimumTest, MinimumsFromAStaleStatusStillApply) {
  setMinimum("base", 2, 1h);
  EXPECT_EQ(podsOnPeakNodes(), 0U);
  EXPECT_THAT(cluster.plan().notes, Contains(HasSubstr("may be outdated")));
}

TEST_F(PoolMinimumTest, NotesSayWhichMinimumsAreIgnored) {
  cluster.autoscaler_status = base::fail(base::Code::kForbidden, "forbidden");
  cluster.run(10s);
  EXPECT_THAT(cluster.plan().notes, Contains(HasSubstr("the permission to get it is missing")));
  setMinimum("other", 2);
  EXPECT_EQ(podsOnPeakNodes(), 8U);
  EXPECT_THAT(cluster.plan().notes, Contains(HasSubstr("minimum size of node group other")));
}

}  // namespace
}  // namespace stowage::testing
