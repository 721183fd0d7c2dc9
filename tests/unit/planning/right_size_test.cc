// Tests for the recommendation of node sizes.
#include "planning/sizing/right_size.h"

#include <gmock/gmock.h>

#include "conventions/instance_types.h"
#include "conventions/machine_types.h"
#include "planning/sizing/pod_demand.h"
#include "snapshot/usage.h"
#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"
#include "testing/builders/storage_builder.h"

namespace stowage::planning {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::Pair;

// The cluster has three nodes with 16 cores and 64 GiB. Each node runs one small pod.
class RightSize : public ::testing::Test {
 protected:
  static constexpr const char* kType = "node.kubernetes.io/instance-type";

  RightSize() { reset(); }
  void reset() {
    snapshot_ = {};
    for (const char* name : {"a", "b", "c"}) {
      add(node(name));
      add(pod(name, name));
    }
  }
  static testing::NodeBuilder node(const char* name) {
    return testing::makeNode(name)
        .cpu("15900m")
        .memory("62Gi")
        .pods("110")
        .label(kType, "m5.4xlarge")
        .label("kubernetes.io/arch", "amd64");
  }
  static testing::PodBuilder pod(const std::string& name, const char* on) {
    auto built = testing::makePod(name).cpu("500m").memory("1Gi").owner("ReplicaSet", name);
    return *on == 0 ? built : built.node(on);
  }
  void add(const auto& built) { snapshot_.objects.put(built.build()); }
  void labelNodes(const char* key, const char* value) {
    for (const char* name : {"a", "b", "c"}) add(node(name).label(key, value));
  }
  void offer(const std::string& rows) {
    list_ = input::parsePriceList(
                "instanceType,vCPUs,memory,price,arch,maxPods,capacityType,os,gpus\nm5.4xlarge,16,"
                "64,0.8\n" +
                    rows,
                "p")
                .value();
    options_.node_prices = nodePricesOf(list_, snapshot_.objects).value();
  }
  RightSizing all() {
    const SavingScope scope(snapshot_, options_);
    // tests/plans covers the outages, which come from the drain forecast.
    const RiskJudge judge(scope, [](auto) { return std::vector<DrainEffect>(); });
    return rightSize(judge, {&list_, patterns_});
  }
  PoolSizing pool() { return all().pools.at(0); }
  Recommendation advice() { return pool().recommended.value(); }

  snapshot::Snapshot snapshot_;
  SavingOptions options_;
  input::PriceList list_;
  std::vector<std::string> patterns_;
};

TEST_F(RightSize, KeepsASpareNodeAndTheSystemReservation) {
  offer("m5.large,2,8,0.1");
  EXPECT_EQ(advice().shape.nodes, 2U);
  EXPECT_TRUE(advice().fits_with_kube_scheduler);
  EXPECT_EQ(allocatableDemandOf(*advice().nodes.at(0).node).memory, 6.0 * (1 << 30));
  options_.relax.headroom = true;
  EXPECT_EQ(advice().shape.nodes, 1U);
  offer("m5.8xlarge,32,128,0.1");
  EXPECT_EQ(allocatableDemandOf(*advice().nodes.at(0).node).cpu, 31800);
}

TEST_F(RightSize, OffersOnlyTypesThatCanReplaceTheCurrentOnes) {
  for (const char* unlike : {"m6g.large,2,8,0.01,arm64", "t3.large,2,8,0.01,x86_64",
                             "m6g.large,2,8,0.01", "m5.large,2,8,0.01,,,spot",
                             "m5.large,2,8,0.01,,,,Windows", "g4.large,2,8,0.01,x86_64,,,,1"}) {
    offer(std::string("m5.xlarge,4,16,0.2\n") + unlike);
    EXPECT_EQ(advice().shape.instance_type, "m5.xlarge") << unlike;
  }
  offer("m5.xlarge,4,16,0.2\nc5.xlarge,4,8,0.1,x86_64");
  EXPECT_EQ(advice().shape.instance_type, "c5.xlarge");
  patterns_ = {"M5.*", "typo"};
  EXPECT_EQ(advice().shape.instance_type, "m5.xlarge");
  EXPECT_THAT(all().notes, Contains(HasSubstr("typo")));
}

TEST_F(RightSize, CountsOnlyThePoolsOwnDaemonSets) {
  offer("m5.large,2,8,0.1\nm5.xlarge,4,16,0.2");
  add(node("other").taint("dedicated", "batch"));
  add(testing::makePod("agent").owner("DaemonSet", "agent").cpu("1500m").node("other"));
  EXPECT_EQ(advice().shape.instance_type, "m5.large");
  add(testing::makePod("waits").owner("DaemonSet", "agent").cpu("1500m").requireNodeName("a"));
  EXPECT_EQ(advice().shape.instance_type, "m5.xlarge");
}

TEST_F(RightSize, LowersPodAndVolumeLimitsForSmallerInstanceTypes) {
  add(testing::makeCsiNode("a").driver("disk", 24));
  offer("m5.xlarge,4,16,0.2");
  EXPECT_EQ(advice().max_pods, 110);
  EXPECT_EQ(advice().max_volumes, 6);
  labelNodes("eks.amazonaws.com/nodegroup", "web");
  EXPECT_EQ(advice().max_pods, 58);
  offer("new.xlarge,4,16,0.2,x86_64");
  EXPECT_EQ(advice().max_pods, 27);
  offer("m5.xlarge,4,16,0.2,,1");
  EXPECT_EQ(advice().shape.nodes, 4U);
}

TEST_F(RightSize, KeepsZonesAndVolumesInTheirZone) {
  for (const char* name : {"a", "b", "c"}) add(node(name).zone(name));
  add(testing::makeClaim("data").boundTo("pv"));
  add(testing::makeVolume("pv")
          .csi("disk", "1")
          .usableFrom("topology.kubernetes.io/zone", {"c"})
          .claimedBy("default", "data", "uid-data"));
  add(pod("c", "c").claim("data"));
  const Recommendation found = advice();
  EXPECT_THAT(found.zones, ElementsAre(Pair("a", 1), Pair("b", 1), Pair("c", 1)));
  EXPECT_THAT(found.nodes.at(2).pods,
              Contains(snapshot_.objects.find<kubeapi::Pod>("default", "c")));
}

TEST_F(RightSize, MakesRoomForPendingPodsThatThePoolCouldTake) {
  add(pod("large", "").cpu("7"));
  add(pod("elsewhere", "").nodeSelector("pool", "other"));
  EXPECT_EQ(advice().pending_pods, 1U);
  EXPECT_GE(advice().shape.size.cpu, 8);
  EXPECT_THAT(all().notes, Contains(HasSubstr("default/elsewhere")));
}

TEST_F(RightSize, ReducesMemoryOnlyIfTheRequestsOrUsageOfPodsAreKnown) {
  EXPECT_THAT(pool().warnings, Contains(HasSubstr("usage of 3 pods is unknown")));
  add(testing::makePod("a").owner("ReplicaSet", "a").node("a"));
  EXPECT_EQ(advice().shape.nodes, 3U);
  EXPECT_EQ(advice().shape.size, (scheduling::MachineSize{8, 64}));
  snapshot_.usage = std::make_shared<snapshot::UsageSample>(snapshot::UsageSample{
      {{"default/a", {100, 20LL << 30}}, {"default/b", {}}, {"default/c", {}}}});
  EXPECT_EQ(advice().shape.size.memory_gib, 32);
  EXPECT_THAT(pool().warnings, Not(Contains(HasSubstr("unknown"))));
}

TEST_F(RightSize, SaysHowManyNodesKubeSchedulerNeeds) {
  options_.relax.headroom = true;
  offer("m5.xlarge,4,16,0.2");
  add(pod("large", "a").cpu("3800m"));
  EXPECT_EQ(advice().shape.nodes, 2U);
  EXPECT_FALSE(advice().fits_with_kube_scheduler);
  EXPECT_EQ(advice().nodes_with_kube_scheduler, 4U);
}

TEST_F(RightSize, KubeSchedulerMustSucceedInManyOrdersOfThePods) {
  options_.relax.headroom = true;
  offer("m5.xlarge,4,16,0.2");
  for (const char* name : {"a", "c"}) {
    add(pod(name, name).cpu("1"));
    add(pod(std::string(name) + "2", name).cpu("1"));
  }
  add(pod("b", "b").cpu("2500m"));
  EXPECT_EQ(advice().shape.nodes, 2U);
  EXPECT_EQ(advice().nodes_with_kube_scheduler, 3U);
}

// Two nodes are enough unless the two small pods arrive first.
TEST_F(RightSize, StowageMustSucceedInManyOrdersOfThePods) {
  options_.relax.headroom = true;
  offer("m5.xlarge,4,16,0.2");
  add(pod("a", "a").cpu("2500m"));
  add(pod("b", "a").cpu("1"));
  add(pod("c", "c").cpu("2500m"));
  add(pod("d", "c").cpu("1"));
  EXPECT_EQ(advice().shape.nodes, 3U);
}

TEST_F(RightSize, ComparesNamedTypesOfOtherSeriesButNotOfOtherArchitectures) {
  offer("c99.xlarge,4,8,0.1\nc99g.xlarge,4,8,0.05\nc7a.medium,1,8,0.01");
  EXPECT_THAT(all().notes, Contains(HasSubstr("--instance-types")));
  patterns_ = {"c*"};
  EXPECT_EQ(advice().shape.instance_type, "c99.xlarge");
}

TEST_F(RightSize, KeepsTheCpuBaselineThatBurstableNodesUse) {
  labelNodes(kType, "t3.huge");
  offer("t3.huge,16,64,0.8\nt3.large,2,8,0.1");
  EXPECT_EQ(advice().shape.nodes, 2U);
  EXPECT_THAT(pool().warnings, Contains(HasSubstr("burstable")));
  snapshot_.usage = std::make_shared<snapshot::UsageSample>(
      snapshot::UsageSample{{{"default/a", {500}}, {"default/b", {500}}, {"default/c", {500}}}});
  EXPECT_EQ(advice().shape.nodes, 3U);
}

TEST_F(RightSize, KeepsABalancedPoolBalanced) {
  for (const char* name : {"a", "b", "c"}) add(node(name).zone(*name == 'c' ? "two" : "one"));
  for (const char* name : {"d", "e"}) add(pod(name, "a"));
  offer("m5.large,2,8,0.1,,1");
  EXPECT_THAT(advice().zones, ElementsAre(Pair("one", 3), Pair("two", 3)));
}

TEST_F(RightSize, WarnsOfLimitsAndSelectorsThatNewNodesCannotMeet) {
  labelNodes("eks.amazonaws.com/nodegroup", "web");
  add(pod("a", "a").limit("memory", "24Gi").nodeSelector("eks.amazonaws.com/nodegroup", "web"));
  EXPECT_THAT(pool().warnings, Contains(HasSubstr("memory limit above")));
  EXPECT_THAT(pool().warnings, Contains(HasSubstr("update their selectors: ReplicaSet default/a")));
}

TEST_F(RightSize, NamesTheDataAndPodsThatReplacingTheNodesWouldLose) {
  testing::PodBuilder database = pod("db", "a");
  database.edit().spec.local_volumes.push_back({"files", true});
  add(database);
  add(testing::makePod("bare").memory("1Mi").node("a"));
  EXPECT_THAT(advice().risks.lost_data.at(Hazard::kHostPathData),
              ElementsAre(HasSubstr("hostPath files")));
  EXPECT_THAT(pool().warnings, Contains(HasSubstr("not recreated: Pod default/bare")));
}

TEST_F(RightSize, DistinguishesLocalDataFromTemporaryFilesAndHostMounts) {
  const auto add_with = [&](testing::PodBuilder built, const kubeapi::LocalVolume& volume) {
    built.edit().spec.local_volumes.push_back(volume);
    add(built);
  };
  const auto daemon = [](const char* name) {
    return testing::makePod(name).owner("DaemonSet", name).node("a");
  };
  add_with(pod("dns", "a"), {"tmp"});
  add_with(pod("queue", "a"), {"spool"});
  add_with(pod("db", "a"), {"files", true});
  add_with(daemon("node-exporter"), {"root", true});
  add_with(daemon("minio"), {"export", true});
  const Risks risks = advice().risks;
  EXPECT_THAT(risks.workloads.at(Hazard::kTemporaryFiles), ElementsAre("ReplicaSet default/dns"));
  EXPECT_THAT(risks.workloads.at(Hazard::kEmptyDirData), ElementsAre("ReplicaSet default/queue"));
  EXPECT_THAT(risks.workloads.at(Hazard::kHostPathData),
              ElementsAre("DaemonSet default/minio", "ReplicaSet default/db"));
}

TEST_F(RightSize, GivesListPricesOnlyIfTheInstanceTypeDeterminesThePrice) {
  EXPECT_NEAR(all().workers.list_price, 3 * 0.768, 1e-9);
  EXPECT_EQ(all().list_price_regions, "AWS us-east-1");
  for (const auto& [key, value] : {std::pair("kubernetes.azure.com/priority", "spot"),
                                   std::pair("stowage.dev/capacity-type", "reserved"),
                                   std::pair("beta.kubernetes.io/os", "windows"),
                                   std::pair("cloud.google.com/gke-accelerator", "t4"),
                                   std::pair(kType, "m5.large"), std::pair(kType, "k3s")}) {
    add(node("a").label(key, value));
    EXPECT_EQ(all().workers.listed_nodes, 2U) << key << "=" << value;
  }
  options_.instance_prices["k3s"] = 1;
  EXPECT_EQ(all().workers.list_price, 0);
}

TEST_F(RightSize, CountsTheDiscountOfCustomTypes) {
  labelNodes(kType, "custom-16-65536");
  EXPECT_NEAR(pool().current.list_price, 3 * 0.7 * (16 * 0.033174 + 64 * 0.004446), 0.005);
}

TEST_F(RightSize, SaysWhyAPoolGetsNoRecommendation) {
  const auto expect_reason = [&](const char* reason) {
    EXPECT_FALSE(pool().recommended) << reason;
    EXPECT_THAT(pool().reason, HasSubstr(reason));
    reset();
  };
  labelNodes("karpenter.sh/nodepool", "web");
  expect_reason("Karpenter");
  labelNodes("eks.amazonaws.com/capacityType", "CAPACITY_BLOCK");
  expect_reason("prepaid");
  add(testing::makePod("manager").owner("InstanceManager", "manager").node("a"));
  expect_reason("Longhorn");
  add(node("a").allocatable("nvidia.com/gpu", "1"));
  expect_reason("GPUs");
  labelNodes(kType, "g4dn.4xlarge");
  expect_reason("GPUs");
  add(pod("a", "a").nodeSelector(kType, "m5.4xlarge"));
  expect_reason("selects the instance type");
  add(testing::makeClaim("data").boundTo("pv"));
  add(testing::makeVolume("pv")
          .usableFrom("kubernetes.io/hostname", {"a"})
          .claimedBy("default", "data", "uid-data")
          .phase("Bound"));
  expect_reason("local volume");
  for (const char* name : {"a", "b", "c"}) add(pod(name, name).cpu("15"));
  offer("m5a.4xlarge,16,64,0.77,x86_64");
  expect_reason("5 %");
}

TEST(MachineTypes, FindsEachTypeThatItCanRecommend) {
  using enum conventions::Cloud;
  for (const auto cloud : {kAws, kGoogle, kAzure}) {
    for (const conventions::MachineType& type : conventions::machineTypesOf(cloud)) {
      const auto found = conventions::findMachineType(type.name);
      ASSERT_TRUE(found.has_value()) << type.name;
      EXPECT_EQ(found->name, type.name);
      EXPECT_EQ(found->price, type.price) << type.name;
    }
  }
}

TEST(MachineTypes, DoesNotGuessFromSimilarNames) {
  for (const char* name :
       {"", ".", "k3s", "m5.", "m5.*", "m5.metal", "m5.-2xlarge", "m5.99999999999xlarge",
        "standard_", "Standard_D*s_v5", "Standard_E8-2s_v5", "custom-", "n2-custom-4",
        "n2-custom-4-65536-ext", "c3-standard-8-lssd", "g6-standard-4"})
    EXPECT_FALSE(conventions::findMachineType(name).has_value()) << name;
}

TEST(InstanceTypes, ASeriesNeverMixesArchitectures) {
  for (const auto& [type, larger, arm] :
       {std::tuple("m6i.large", "m6i.2xlarge", "m6g.large"),
        std::tuple("standard_d2s_v5", "standard_d16s_v5", "standard_d2ps_v5"),
        std::tuple("c4-standard-2", "c4-highmem-8", "c4a-standard-2"),
        std::tuple("cx22", "cx42", "cax21")}) {
    EXPECT_EQ(conventions::seriesOf(type), conventions::seriesOf(larger));
    EXPECT_TRUE(conventions::isArmType(arm) && !conventions::isArmType(type)) << arm;
    EXPECT_NE(conventions::seriesOf(type), conventions::seriesOf(arm));
  }
}

}  // namespace
}  // namespace stowage::planning
