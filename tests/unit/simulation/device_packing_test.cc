// Tests the Packing score plugin and node prices with DRA devices, using the whole scheduler.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "planning/cost/node_costs.h"
#include "scheduling/cache/device_columns.h"
#include "scheduling/metrics/packing_metrics.h"
#include "simulation/policies.h"
#include "testing/builders/node_builder.h"
#include "testing/claims/claiming_cluster.h"

namespace stowage::testing {
namespace {

class DevicePacking : public ::testing::TestWithParam<std::string> {
 protected:
  static scheduling::Profile profile() {
    return simulation::profileOf(*simulation::findPolicy(GetParam()), "stowage-scheduler");
  }
  static NodeBuilder node(const std::string& name) {
    return makeNode(name).cpu("32").memory("128Gi");
  }
  void add(const kubeapi::ResourceSlice& slice) {
    slices_.push_back(slice);
    cluster_.add(slice);
    cluster_.add(*node(slice.pool.str()).build());
  }
  PodBuilder pod() {
    return makePod("pod-" + std::to_string(++pods_)).cpu("1").memory("4Gi").owner("Job", "job");
  }
  std::string place(const PodBuilder& builder) { return cluster_.place(ClaimingPod(builder)); }
  std::string place(const kubeapi::DeviceSubRequest& request) {
    return cluster_.place(ClaimingPod(pod(), deviceClaim({request})));
  }
  void runOn(const std::string& name, const kubeapi::DeviceSubRequest& request) {
    ASSERT_EQ(cluster_.place(ClaimingPod(pod().requireNodeName(name), deviceClaim({request}))),
              name);
  }
  // Returns Packing's raw score of each node for the pod `probe`.
  static std::vector<std::int64_t> scoresOf(ClaimingCluster& cluster, const ClaimingPod& probe) {
    if (probe.claim != nullptr) cluster.add(*probe.claim);
    const auto scores = cluster.scheduler().inspect(probe.pod).scores;
    const auto found = std::ranges::find(scores, "Packing", &scheduling::ScoreFinding::plugin);
    EXPECT_NE(found, scores.end());
    return found == scores.end() ? std::vector<std::int64_t>() : found->raw;
  }

  ClaimingCluster cluster_{profile(), true};
  std::vector<kubeapi::ResourceSlice> slices_;
  int pods_ = 0;
};
INSTANTIATE_TEST_SUITE_P(Modes, DevicePacking, ::testing::Values("consolidate", "pack"));

TEST_P(DevicePacking, PodsWithoutDevicesAvoidGpuNodes) {
  add(nvidiaGpus("gpu"));
  cluster_.add(*node("plain").build());
  EXPECT_EQ(place(devicesOfClass(kNvidiaGpu)), "gpu");
  EXPECT_EQ(place(pod().cpu("8")), "plain");
}

TEST_P(DevicePacking, NicsAndChannelsChangeNoScore) {
  add(draNetNics("a"));
  add(draNetNics("b"));
  add(nvidiaComputeDomain("a"));
  ClaimingCluster without(profile());
  for (const char* name : {"a", "b"}) without.add(*node(name).build());
  const ClaimingPod probe(pod());
  EXPECT_EQ(scoresOf(cluster_, probe), scoresOf(without, probe));
}

TEST_P(DevicePacking, DraGpusGetTheSameScoresAsDevicePluginGpus) {
  ClaimingCluster with_plugin(profile());
  for (const int gpus : {8, 2, 4, 6}) {
    const std::string name = std::to_string(gpus);
    add(nvidiaGpus(name, gpus));
    with_plugin.add(*node(name).allocatable("nvidia.com/gpu", name).build());
  }
  for (const char* gpus : {"1", "2", "4", "1", "2", "1"}) {
    const ClaimingPod next(pod().cpu("6").request("nvidia.com/gpu", gpus));
    EXPECT_EQ(scoresOf(cluster_, next), scoresOf(with_plugin, next));
    EXPECT_EQ(cluster_.place(next), with_plugin.place(next));
  }
  for (ClaimingCluster* each : {&cluster_, &with_plugin}) {
    const kubeapi::PodPtr before = each->at("pod-3").pod;
    const auto terminating = std::make_shared<kubeapi::Pod>(*before);
    terminating->meta.deletion_time.emplace();
    each->scheduler().handle(scheduling::PodChange{before, terminating});
  }
  const ClaimingPod probe(pod().cpu("6"));
  EXPECT_EQ(scoresOf(cluster_, probe), scoresOf(with_plugin, probe));
}

TEST_P(DevicePacking, AGpuShareGoesToTheBestFittingGpuRatherThanTheFullerNode) {
  for (const char* name : {"a", "b"}) add(exampleGpus(name, 2, true));
  runOn("a", devicesOfClass(kExampleGpu));
  runOn("a", exampleShare(50));
  runOn("b", exampleShare(70));
  cluster_.scheduler().replayArrivals();
  EXPECT_EQ(place(exampleShare(30)), "b");
  EXPECT_EQ(place(exampleShare(50)), "a");
}

TEST_P(DevicePacking, APartitionGoesToAGpuThatIsSplitAlready) {
  for (const char* name : {"a", "b"}) {
    for (const auto& slice : nvidiaDynamicMig(name, 2)) add(slice);
  }
  runOn("a", migPartitions("7g.40gb"));
  runOn("b", migPartitions("1g.5gb"));
  EXPECT_EQ(place(migPartitions("1g.5gb")), "b");
}

TEST_P(DevicePacking, AGangMemberIsScoredWithTheDevicesOfEarlierMembersAllocated) {
  for (const char* name : {"a", "b"}) {
    for (const auto& slice : nvidiaDynamicMig(name, 2)) add(slice);
    runOn(name, migPartitions("7g.40gb"));
  }
  const auto join = [&](PodBuilder member) {
    member.label("stowage.dev/pod-group", "gang").annotation("stowage.dev/min-count", "2");
    return cluster_.place(ClaimingPod(member, deviceClaim({migPartitions("3g.20gb")})));
  };
  ASSERT_EQ(place(pod().cpu("2").requireNodeName("a")), "a");
  EXPECT_EQ(join(pod().requireNodeName("b")), "");
  EXPECT_EQ(join(pod()), "b");
}

TEST_P(DevicePacking, TheOrderOfFirstAvailableOutranksPackingAndSpreading) {
  add(exampleGpus("in-use"));
  add(nvidiaGpus("empty", 2));
  runOn("in-use", devicesOfClass(kExampleGpu));
  kubeapi::DeviceRequest request{
      "gpu", {devicesOfClass(kNvidiaGpu), devicesOfClass(kExampleGpu)}, true};
  request.alternatives[0].name = "first";
  request.alternatives[1].name = "second";
  for (const char* expected : {"empty", "empty", "in-use"}) {
    auto replica = makePod("web-" + std::to_string(++pods_)).cpu("1").owner("ReplicaSet", "web");
    EXPECT_EQ(cluster_.place(ClaimingPod(replica, {{request}, {}, {}})), expected);
  }
}

TEST_P(DevicePacking, ANewSchedulerGivesTheSameScoresAfterRestoringItsMemory) {
  for (const char* name : {"a", "b", "c"}) add(exampleGpus(name, 2, true));
  for (const int share : {60, 50, 70, 20, 45}) ASSERT_NE(place(exampleShare(share)), "");
  cluster_.scheduler().replayArrivals();
  const scheduling::SchedulerMemory memory = cluster_.scheduler().state().memory;
  EXPECT_EQ(
      memory.arrivals.at(0).pods.at(0)->spec.containers.at(0).requests,
      resources({{"cpu", "1"}, {"devices.stowage.dev/gpu.example.com", "600"}, {"memory", "4Gi"}}));
  ClaimingCluster next(profile());
  for (int i = 1; i <= pods_; ++i) next.place(cluster_.at("pod-" + std::to_string(i)));
  for (const auto& slice : slices_) {
    next.add(*node(slice.pool.str()).build());
    next.add(slice);
  }
  next.scheduler().restore(memory);
  const ClaimingPod probe(pod(), deviceClaim({exampleShare(25)}));
  EXPECT_EQ(scoresOf(next, probe), scoresOf(cluster_, probe));
}

TEST_P(DevicePacking, PodsAreScheduledAgainWhenADriversOnlyNodeReturns) {
  add(exampleGpus("a", 1, true));
  EXPECT_EQ(place(exampleShare(50)), "a");
  cluster_.scheduler().handle(scheduling::NodeChange{node("a").build(), nullptr});
  add(nvidiaSharedGpus("b"));
  EXPECT_EQ(place(devicesOfClass(kNvidiaGpu)), "b");
  cluster_.add(*node("a").build());
  EXPECT_EQ(place(exampleShare(50)), "a");
}

class DeviceAmounts : public ::testing::Test {
 protected:
  void SetUp() override {
    const kubeapi::NodePtr node = makeNode("n").cpu("4").memory("16Gi");
    cache_.setNode(objects_.put(node).after);
  }
  template <typename T>
  void add(const T& object) {
    cache_.devices().apply(objects_.put(std::make_shared<const T>(object)));
  }
  double cost(const scheduling::PriceArgs& args = {}) {
    const double metric = scheduling::packingOf(cache_, args).empty.cost;
    EXPECT_DOUBLE_EQ(planning::pricedNodes(objects_, args).at(0).capacity.cost, metric);
    return metric;
  }
  std::int64_t freeShares() {
    EXPECT_TRUE(cache_.consistent());
    return cache_.state().free(cache_.deviceColumns().all().at(kNvidiaGpu)->devices.resource(), 0);
  }

  scheduling::ClusterCache cache_;
  snapshot::ClusterObjects objects_;
};

TEST_F(DeviceAmounts, OnlyAcceleratorsHaveAPriceUnlessAWeightIsGiven) {
  add(nvidiaGpus("n", 2));
  add(draNetNics("n", 2));
  add(nvidiaComputeDomain("n"));
  EXPECT_DOUBLE_EQ(cost(), 70);
  EXPECT_DOUBLE_EQ(planning::pricedNodes(objects_, {}).at(0).capacity.gpus, 2);
  EXPECT_DOUBLE_EQ(
      cost({{{"devices.stowage.dev/dra.net", 1}, {"devices.stowage.dev/gpu.nvidia.com", 0}},
            {},
            {}}),
      9);
}

TEST_F(DeviceAmounts, AGpuCostsTheSameHoweverItIsPartitioned) {
  add(nvidiaStaticMig("n", 2));
  EXPECT_NEAR(cost(), 70, 0.5);
  for (const auto& slice : nvidiaDynamicMig("n", 2)) add(slice);
  EXPECT_DOUBLE_EQ(cost(), 70);
}

TEST_F(DeviceAmounts, FreeSharesFollowClaimsAndTaintRulesAndSurviveNodeUpdates) {
  for (const auto& slice : nvidiaDynamicMig("n", 2)) add(slice);
  const auto allocation = std::make_shared<kubeapi::Allocation>();
  allocation->devices.emplace_back().id = {kNvidiaGpu, "n", "gpu-0-mig-3g20gb-9-0"};
  cache_.devices().assume({"default", "claim"}, allocation);
  EXPECT_EQ(freeShares(), 1502);
  cache_.setNode(makeNode("n").allocatable("devices.stowage.dev/gpu.nvidia.com", "7"));
  EXPECT_EQ(freeShares(), 1502);
  cache_.devices().forget({"default", "claim"});
  EXPECT_EQ(freeShares(), 2000);
  add(kubeapi::DeviceTaintRule{{}, kubeapi::DeviceTaintSelector(), {"lost", {}, "NoSchedule"}});
  cache_.deviceColumns().catchUp();
  EXPECT_EQ(freeShares(), 0);
}

}  // namespace
}  // namespace stowage::testing
