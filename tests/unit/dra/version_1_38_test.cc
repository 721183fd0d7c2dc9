// Tests the allocator features that were added in Kubernetes 1.38.
#include "unit/dra/cluster.h"

namespace stowage::dra {
namespace {

using namespace stowage::testing;

constexpr const char* kNumaNodes = "gpu.example.com/numa";

kubeapi::ResourceSlice gpusOnNumaNodes(const std::vector<std::vector<int>>& lists) {
  using enum kubeapi::DeviceAttribute::Type;
  kubeapi::ResourceSlice slice = exampleGpus("n1", static_cast<int>(lists.size()));
  for (std::size_t i = 0; i < lists.size(); ++i) {
    kubeapi::DeviceAttribute numa{"numa", kList, 0, {}};
    for (const int number : lists[i]) numa.items.push_back({kInt, number, {}});
    slice.devices[i].attributes = {numa};
  }
  return slice;
}

TEST(ListAttributes, MatchIfAllDevicesHaveOneValueInCommon) {
  Cluster cluster({gpusOnNumaNodes({{0, 1}, {1, 2}, {0, 2}, {2}})});
  const auto matching = [&](int count) {
    return cluster.ask({deviceClaim({devicesOfClass(kExampleGpu, count)}, kNumaNodes)});
  };
  EXPECT_EQ(matching(2), "gpu-0 gpu-1");
  EXPECT_EQ(matching(3), "gpu-1 gpu-2 gpu-3");
  EXPECT_EQ(matching(4), "no devices");
}

TEST(ListAttributes, AreDistinctIfTheyDoNotOverlap) {
  Cluster cluster({gpusOnNumaNodes({{0, 1}, {1, 2}, {2, 3}})});
  auto claim = deviceClaim({devicesOfClass(kExampleGpu, 2)});
  claim.constraints = {{{}, {}, kNumaNodes}};
  EXPECT_EQ(cluster.ask({claim}), "gpu-0 gpu-2");
}

TEST(ListAttributes, AnImpossibleMatchFailsWithoutTryingEveryCombination) {
  std::vector<std::vector<int>> lists;
  for (int i = 0; i < 60; ++i) lists.push_back({i % 4, (i + 1) % 4});
  Cluster cluster({gpusOnNumaNodes(lists)});
  EXPECT_EQ(cluster.ask({deviceClaim({devicesOfClass(kExampleGpu, 31)}, kNumaNodes)}),
            "no devices");
}

TEST(OptionalNodeOperations, RequireANodeThatDeclaresTheFeature) {
  auto slice = exampleGpus("n1", 1);
  Cluster cluster({slice});
  slice.skip_node_operations = {"*"};
  cluster.set(slice);
  const auto spec = deviceClaim({devicesOfClass(kExampleGpu)});
  EXPECT_EQ(cluster.ask({spec}), "no devices");
  kubeapi::Node node = *makeNode("n1").build();
  node.declared_features = {"DRAOptionalNodeOperations"};
  const ClaimToAllocate claim{&spec};
  const AllocateResult result = allocate(cluster.inventory, node, {&claim, 1});
  EXPECT_EQ(result.allocations.at(0).devices.at(0).skip_node_operations,
            slice.skip_node_operations);
}

TEST(Allocator, Since138AdminAccessNeedsNoFreeCapacity) {
  Cluster cluster({exampleGpus("n1", 1, true)});
  cluster.take(exampleShare(100));
  auto monitor = exampleShare(10);
  monitor.admin_access = true;
  EXPECT_EQ(cluster.ask(monitor), "no devices");
  cluster.inventory.setFeatures(kubeapi::schedulerFeatures(38));
  EXPECT_EQ(cluster.ask(monitor), "gpu-0");
}

TEST(Allocator, Since138ACapacityNameMayIncludeTheDriversDomain) {
  Cluster cluster({exampleGpus("n1", 1, true)});
  auto request = devicesOfClass(kExampleGpu);
  request.capacity = {{"gpu.example.com/memory", quantity("1Gi")}};
  EXPECT_EQ(cluster.ask(request), "no devices");
  cluster.inventory.setFeatures(kubeapi::schedulerFeatures(38));
  EXPECT_EQ(cluster.ask(request), "gpu-0");
  request.capacity.emplace_back("memory", quantity("2Gi"));
  EXPECT_THAT(cluster.ask(request), ::testing::HasSubstr("requested both as"));
}

TEST(Allocator, RefusesCountersThatAnotherDeviceConsumesByValueFrom) {
  auto slices = nvidiaDynamicMig("n1", 1);
  slices.back().devices.back().alpha_field = "valueFrom";
  EXPECT_THAT(Cluster(slices).ask(devicesOfClass(kNvidiaGpu)),
              ::testing::EndsWith("valueFrom, which Stowage does not support"));
}

}  // namespace
}  // namespace stowage::dra
