// Tests the allocator with the claims of real drivers. Also covers the cases in which
// tests/conformance cannot compare the allocator with kube-scheduler.
#include "unit/dra/cluster.h"

namespace stowage::dra {
namespace {

using namespace stowage::testing;
using ::testing::HasSubstr;

TEST(Allocator, AllocatesAGpuAndANicOnTheSamePcieRoot) {
  Cluster cluster({nvidiaGpus("n1"), draNetNics("n1"), nvidiaComputeDomain("n1")});
  const auto nic = devicesOfClass(kDraNet, 1, "device.attributes['dra.net'].rdma");
  cluster.take(nic);
  EXPECT_EQ(cluster.ask({deviceClaim({devicesOfClass(kNvidiaGpu), nic}, kPcieRoot),
                         deviceClaim({devicesOfClass(kNvidiaChannel)})}),
            "gpu-1 gpu1rdma0 channel-0");
  EXPECT_EQ(cluster.ask(nic, {}, "n2"), "no devices");
}

TEST(Allocator, APartitionExcludesTheDevicesThatItOverlaps) {
  Cluster cluster(nvidiaDynamicMig("n1"));
  const auto held = cluster.take(migPartitions("1g.5gb"));
  EXPECT_EQ(cluster.ask(migPartitions("3g.20gb")), "gpu-0-mig-3g20gb-9-4");
  EXPECT_EQ(cluster.ask(devicesOfClass(kNvidiaGpu)), "gpu-1");
  EXPECT_EQ(cluster.ask(devicesOfClass(kNvidiaGpu), {.as_if_unused = true}), "gpu-0");
  cluster.inventory.release(held);
  EXPECT_EQ(cluster.ask(devicesOfClass(kNvidiaGpu)), "gpu-0");
}

TEST(Allocator, TriesTheFullestSharedDeviceFirstIfAsked) {
  Cluster cluster({exampleGpus("n1", 3, true)});
  cluster.take(exampleShare(40));
  cluster.take(exampleShare(70));
  EXPECT_EQ(cluster.ask(exampleShare(30)), "gpu-0");
  EXPECT_EQ(cluster.ask(exampleShare(30), {.fullest_first = true}), "gpu-1");
  EXPECT_EQ(cluster.ask(exampleShare(31), {.fullest_first = true}), "gpu-0");
  EXPECT_EQ(cluster.ask(exampleShare(30), {.verdict_only = true}), "");
}

TEST(Allocator, AnAllocatedShareBlocksADeviceThatIsNoLongerShared) {
  Cluster cluster({nvidiaSharedGpus("n1")});
  auto request = devicesOfClass(kNvidiaGpu);
  request.capacity = {{"memory", quantity("1Gi")}};
  cluster.take(request);
  cluster.set(nvidiaGpus("n1"));
  EXPECT_EQ(cluster.ask(request), "gpu-1");
}

TEST(Allocator, AdminAccessCanReuseOnlyADeviceOfAnotherClaim) {
  const auto gpu = devicesOfClass(kExampleGpu);
  auto admin = devicesOfClass(kExampleGpu, 1, "device.attributes[device.driver].index == 1");
  admin.admin_access = true;
  EXPECT_EQ(Cluster({exampleGpus("n1", 2)}).ask({deviceClaim({gpu}), deviceClaim({gpu, admin})}),
            "gpu-1 gpu-0 gpu-1");
}

TEST(Allocator, SkipsDevicesWithAlphaFields) {
  auto slice = nvidiaGpus("n1", 2);
  slice.devices[0].alpha_field = "compatibilityGroups";
  Cluster cluster({slice});
  EXPECT_EQ(cluster.ask(devicesOfClass(kNvidiaGpu)), "gpu-1");
  EXPECT_EQ(cluster.ask(devicesOfClass(kDraNet)), "no devices");
  auto both = devicesOfClass(kNvidiaGpu, 2);
  for (const char* mode : {"ExactCount", "All"}) {
    both.allocation_mode = mode;
    EXPECT_EQ(cluster.ask(both),
              "claim ns/c, request r0: device gpu.nvidia.com/n1/gpu-0 uses compatibilityGroups, "
              "which Stowage does not support");
  }
}

TEST(Allocator, BehaviourDependsOnTheKubernetesVersion) {
  Cluster cluster({nvidiaGpus("n1")});
  const auto gpu = devicesOfClass(kNvidiaGpu);
  const auto careless = devicesOfClass(kNvidiaGpu, 1, "device.attributes['a'].b");
  auto admin = deviceClaim({gpu, gpu});
  admin.requests[0].alternatives[0].admin_access = true;
  admin.config = {{{}, {"r0", "r1"}, kNvidiaGpu, "{}"}};
  EXPECT_THAT(cluster.ask(careless),
              HasSubstr("n1/gpu-0: CEL runtime error: no such key: b. consider"));
  EXPECT_EQ(cluster.ask({admin, deviceClaim({gpu})}), "gpu-0 gpu-1 gpu-2");
  EXPECT_EQ(cluster.last.allocations.at(0).config.size(), 1);

  cluster.inventory.setFeatures(kubeapi::schedulerFeatures(36));
  EXPECT_EQ(cluster.ask(careless), "claim ns/c: selector #0: CEL runtime error: no such key: b");
  EXPECT_EQ(cluster.ask({admin, deviceClaim({gpu})}), "gpu-0 gpu-1 gpu-0");
  EXPECT_EQ(cluster.last.allocations.at(0).config.size(), 2);
}

TEST(Allocator, AllocatesWholeCoresAmongManyPartlyUsedCpuThreads) {
  for (const int half_used : {1, 100}) {
    auto slice = exampleGpus("n1", 384);
    for (std::size_t i = 0; i < slice.devices.size(); ++i)
      slice.devices[i].attributes = {
          {"core", kubeapi::DeviceAttribute::Type::kInt, static_cast<std::int64_t>(i / 2), {}}};
    Cluster cluster({slice});
    kubeapi::Allocation used;
    for (int i = 0; i < half_used; ++i)
      used.devices.emplace_back().id = {kExampleGpu, "n1", slice.devices[2 * i].name};
    cluster.inventory.hold(used);
    auto cores = deviceClaim(std::vector(16, devicesOfClass(kExampleGpu, 2)));
    for (const auto& request : cores.requests)
      cores.constraints.push_back({{request.name}, std::string(kExampleGpu) + "/core", {}});
    EXPECT_THAT(cluster.ask({cores}),
                ::testing::StartsWith(slice.devices[2 * half_used].name.str()));
  }
}

TEST(Allocator, CompilingARegularExpressionUsesTheStepBudget) {
  Cluster cluster({nvidiaGpus("n1")});
  auto claim = deviceClaim({devicesOfClass(kNvidiaGpu)});
  claim.requests[0].alternatives[0].selectors = {{"device.driver.matches('(x?){500}')"}};
  EXPECT_EQ(cluster.ask({claim}), "gpu-0");
  const std::int64_t first = cluster.last.steps;
  EXPECT_EQ(cluster.ask({claim}), "gpu-0");
  EXPECT_GT(first - cluster.last.steps, 20'000);
}

TEST(Allocator, ErrorNamesTheUnsupportedPartOfAClaim) {
  Cluster cluster({nvidiaGpus("n1")});
  auto claim = deviceClaim({devicesOfClass(kNvidiaGpu)});
  auto& request = claim.requests[0].alternatives[0];
  const auto expect_refusal = [&](const char* word) {
    EXPECT_THAT(whyUnsupported(cluster.inventory, {&claim, "ns/c"}), HasSubstr(word));
    EXPECT_THAT(cluster.ask({claim}), HasSubstr(word));
  };
  EXPECT_EQ(whyUnsupported(cluster.inventory, {&claim}), "");
  request.selectors = {{"isURL(device.driver)"}};
  expect_refusal("isURL");
  auto device_class = driverClasses()[0];
  device_class.selectors.push_back({"("});
  cluster.set(device_class);
  expect_refusal("class gpu.nvidia.com: selector #1: CEL compile error");
  request.count = -1;
  expect_refusal("count must be");
  request.allocation_mode = "Some";
  expect_refusal("mode Some");
  request.has_derived_attributes = true;
  expect_refusal("derivedAttributes");
  claim.requests[0].alternatives.clear();
  expect_refusal("unsupported request type");
}

TEST(Allocator, CountsDevicesByWhyARequestCannotUseThem) {
  auto gpus = nvidiaGpus("n1");
  gpus.devices[7].attributes.clear();
  gpus.devices[6].capacity[0].value = quantity("16Gi");
  auto incomplete = exampleGpus("n1", 3);
  incomplete.slice_count = 2;
  Cluster cluster({gpus, incomplete, nvidiaComputeDomain("n1"), nvidiaGpus("n2")});
  auto request = devicesOfClass(kNvidiaGpu, 3);
  request.capacity = {{"memory", quantity("20Gi")}};
  cluster.take(request);
  cluster.set(taintRule({{}, {}, "gpu-0"}));
  EXPECT_THAT(countDevices(cluster.inventory, *makeNode("n1").build(), request),
              ::testing::FieldsAre(/*reachable*/ 13, /*in_unusable_pools*/ 3, /*selector_errors*/ 1,
                                   /*matching*/ 6, /*tainted*/ 1, /*in_use*/ 2, /*free*/ 3));
}

}  // namespace
}  // namespace stowage::dra
