// The allocator counts its work in steps and stops at a limit (the budget), so that no claim can
// block the scheduling thread. Ordinary claims must get a result within that budget.
#include "base/rng.h"
#include "unit/dra/cluster.h"

namespace stowage::dra {
namespace {

using namespace stowage::testing;

constexpr AllocateOptions kFewSteps{.steps = kStepsOnNode / 10};

TEST(Steps, RequestsForTooManyDevicesFailQuickly) {
  const auto gpu = devicesOfClass(kNvidiaGpu);
  EXPECT_EQ(Cluster({nvidiaGpus("n1", 20)}).ask(devicesOfClass(kNvidiaGpu, 21), {.steps = 2000}),
            "no devices");
  Cluster cluster({nvidiaGpus("n1"), exampleGpus("n1", 8, true), draNetNics("n1", 7)});
  EXPECT_EQ(cluster.ask({deviceClaim(std::vector(9, gpu))}, {.steps = 2000}), "no devices");
  EXPECT_EQ(cluster.ask(std::vector(9, deviceClaim({gpu})), {.steps = 2000}), "no devices");
  EXPECT_EQ(cluster.ask({deviceClaim(std::vector(17, exampleShare(40)))}, kFewSteps), "no devices");
  EXPECT_EQ(cluster.ask(std::vector(8, deviceClaim({gpu, devicesOfClass(kDraNet)}, kPcieRoot)),
                        kFewSteps),
            "no devices");
}

TEST(Steps, ImpossiblePartitionRequestsFailQuickly) {
  const auto small = migPartitions("1g.5gb");
  auto apart = deviceClaim({migPartitions("1g.5gb", 9)});
  apart.constraints = {{{}, {}, kParentUuid}};
  for (const auto& claim :
       {apart, deviceClaim(std::vector(8, small), kParentUuid),
        deviceClaim({small, small, small, small, migPartitions("2g.10gb", 2)}, kParentUuid),
        deviceClaim({small, migPartitions("3g.20gb", 2)}, kParentUuid),
        deviceClaim({migPartitions("1g.5gb", 8), migPartitions("7g.40gb", 7)})}) {
    EXPECT_EQ(Cluster(nvidiaDynamicMig("n1")).ask({claim}, kFewSteps), "no devices");
  }
  EXPECT_EQ(Cluster({nvidiaStaticMig("n1")}).ask({apart}, kFewSteps), "no devices");
}

TEST(Steps, MixedPartitionsOnOneGpuStayWithinTheBudget) {
  const std::vector<std::string> profiles = {"1g.5gb",  "1g.5gb",  "1g.5gb", "1g.10gb",
                                             "2g.10gb", "3g.20gb", "4g.20gb"};
  Cluster cluster(nvidiaDynamicMig("n1"));
  base::Rng rng(1);
  std::vector<kubeapi::Allocation> held;
  for (int round = 0; round < 1000; ++round) {
    std::vector<kubeapi::DeviceSubRequest> requests(1 + rng.below(7));
    for (auto& each : requests) each = migPartitions(profiles[rng.below(profiles.size())]);
    ASSERT_NE(cluster.ask({deviceClaim(requests, kParentUuid)}), "out of steps") << round;
    for (const auto& each : cluster.last.allocations)
      cluster.inventory.hold(held.emplace_back(each));
    while (!held.empty() && rng.below(4) == 0) {
      std::swap(held[rng.below(held.size())], held.back());
      cluster.inventory.release(held.back());
      held.pop_back();
    }
  }
}

TEST(Steps, SelectorsRunOnceForEachDevice) {
  Cluster cluster({nvidiaGpus("n1", 2000)});
  const auto last =
      devicesOfClass(kNvidiaGpu, 1,
                     "device.capacity['gpu.nvidia.com'].memory.compareTo(quantity('40Gi')) >= 0 && "
                     "device.attributes['gpu.nvidia.com'].uuid == 'GPU-n1-1999'");
  EXPECT_EQ(cluster.ask(last), "gpu-1999");
  EXPECT_EQ(cluster.ask(last, {.steps = 5 * 2000}), "gpu-1999");
}

TEST(Steps, RunningOutOfStepsDoesNotCorruptLaterResults) {
  const auto claim = deviceClaim({migPartitions("3g.20gb"), migPartitions("4g.20gb")}, kParentUuid);
  const auto slices = nvidiaDynamicMig("n1", 1);
  Cluster first(slices);
  const std::string expected = first.ask({claim});
  ASSERT_EQ(expected, "gpu-0-mig-3g20gb-9-4 gpu-0-mig-4g20gb-5-0");
  for (std::int64_t steps = 0; steps < first.last.steps; ++steps) {
    Cluster cluster(slices);
    ASSERT_EQ(cluster.ask({claim}, {.steps = steps}), "out of steps");
    ASSERT_EQ(cluster.ask({claim}), expected) << steps;
  }
}

TEST(Steps, HardOrHugeClaimsExhaustTheStepBudget) {
  Cluster cluster({exampleGpus("n1", 12, true), nvidiaGpus("n1", 1)});
  std::vector<kubeapi::DeviceSubRequest> bins;
  for (int i = 0; i < 13; ++i) bins.push_back(exampleShare(51 + i));
  bins.resize(26, exampleShare(1));
  EXPECT_EQ(cluster.ask({deviceClaim(bins)}), "out of steps");
  EXPECT_NEAR(cluster.last.steps, kStepsOnNode, 100) << "what the last step overdraws counts";
  auto admin = devicesOfClass(kNvidiaGpu);
  admin.admin_access = true;
  EXPECT_EQ(cluster.ask(std::vector(2000, deviceClaim({admin}))), "out of steps");
}

TEST(Steps, OldSelectorsAreEvictedFromTheCache) {
  Cluster cluster({exampleGpus("n1")});
  const std::size_t before = Symbol::liveCount();
  for (int i = 0; i < 2000; ++i) {
    const std::string selector =
        "device.attributes[device.driver].index == " + std::to_string(i) + " % 8";
    ASSERT_EQ(cluster.ask(devicesOfClass(kExampleGpu, 1, selector)),
              "gpu-" + std::to_string(i % 8));
  }
  EXPECT_LT(Symbol::liveCount(), before + 400);
}

}  // namespace
}  // namespace stowage::dra
