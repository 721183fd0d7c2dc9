#include <algorithm>
#include <map>

#include "base/rng.h"
#include "dra/state.h"
#include "dra/usage.h"
#include "unit/dra/cluster.h"

namespace stowage::dra {
namespace {

using namespace stowage::testing;

std::string text(const AffectedNodes& nodes) {
  std::string names = nodes.all ? "all" : "";
  for (const Symbol& name : nodes.names) names += name.view();
  return names;
}

TEST(Inventory, ReportsOnlyTheNodesThatAChangeAffects) {
  Cluster cluster({nvidiaGpus("n2", 2)});
  auto slice = nvidiaSharedGpus("n1");
  EXPECT_EQ(text(cluster.set(slice)), "n1");
  EXPECT_EQ(text(cluster.set(nvidiaSharedGpus("n1"))), "");
  EXPECT_EQ(text(cluster.set(driverClasses()[0])), "");
  EXPECT_EQ(text(cluster.inventory.set("unknown", kubeapi::ResourceSlicePtr())), "");

  cluster.ask(devicesOfClass(kNvidiaGpu), {}, "n2");
  auto held = cluster.last.allocations.at(0);
  for (const char* nodes : {"n2", ""}) EXPECT_EQ(text(cluster.inventory.hold(held)), nodes);
  for (const char* nodes : {"", "n2", ""}) EXPECT_EQ(text(cluster.inventory.release(held)), nodes);
  held.devices[0].admin_access = true;
  EXPECT_EQ(text(cluster.inventory.hold(held)), "");

  auto informational = taintRule({});
  informational.taint.effect = "None";
  EXPECT_EQ(text(cluster.set(informational)), "");
  EXPECT_EQ(text(cluster.set(taintRule({kDraNet, {}, {}}))), "");
  EXPECT_EQ(text(cluster.set(taintRule({{}, {}, "gpu-7"}))), "n1");
  EXPECT_EQ(text(cluster.set(taintRule({{}, "n2", {}}))), "n1n2");
  EXPECT_EQ(cluster.ask(devicesOfClass(kNvidiaGpu), {}, "n2"), "no devices");
  slice.nodes = {{}, {}, true};
  EXPECT_EQ(text(cluster.set(slice)), "all");
}

TEST(Inventory, DetectsDevicesCapacityAndCountersThatAreAllocatedTwice) {
  const auto conflict = [](const auto& ours, const auto& theirs) {
    Cluster cluster(nvidiaDynamicMig("n1", 1));
    cluster.set(exampleGpus("n1", 1, true));
    cluster.set(draNetNics("n1"));
    cluster.ask(theirs);
    const auto other = cluster.last.allocations.at(0);
    const auto held = cluster.take(ours);
    EXPECT_EQ(cluster.inventory.findConflict(held), nullptr);
    cluster.inventory.hold(other);
    const auto* id = cluster.inventory.findConflict(held);
    return id == nullptr ? "" : id->device.str();
  };
  EXPECT_EQ(conflict(devicesOfClass(kDraNet), devicesOfClass(kDraNet)), "gpu0rdma0");
  EXPECT_EQ(conflict(exampleShare(50), exampleShare(50)), "");
  EXPECT_EQ(conflict(exampleShare(50), exampleShare(51)), "gpu-0");
  EXPECT_EQ(conflict(migPartitions("1g.5gb"), migPartitions("2g.10gb")), "gpu-0-mig-1g5gb-19-0");
}

TEST(Inventory, AnExtendedResourceMapsToTheNewestDeviceClassThatDeclaresIt) {
  Cluster cluster;
  const auto serving = [&](const char* resource) {
    const auto* found = cluster.inventory.classServing(resource);
    return found == nullptr ? "" : found->meta.name.str();
  };
  EXPECT_EQ(serving("deviceclass.resource.kubernetes.io/dra.net"), kDraNet);
  EXPECT_EQ(serving("amd.com/gpu"), "");
  auto rival = driverClasses()[0];
  rival.meta.name = "rival";
  cluster.set(rival);
  EXPECT_EQ(serving("nvidia.com/gpu"), kNvidiaGpu);
  rival.meta.creation_time = base::WallTime(std::chrono::hours(1));
  EXPECT_EQ(text(cluster.set(rival)), "all");
  EXPECT_EQ(serving("nvidia.com/gpu"), "rival");
  cluster.inventory.set("rival", kubeapi::DeviceClassPtr());
  EXPECT_EQ(serving("nvidia.com/gpu"), kNvidiaGpu);
  cluster.inventory.setFeatures(kubeapi::schedulerFeatures(35));
  EXPECT_EQ(serving("nvidia.com/gpu"), "");
}

std::string localDevices(const Inventory& inventory, const char* node) {
  std::string all;
  for (const DriverUsage& usage : usageOn(inventory, node)) {
    all += usage.driver.str();
    for (const std::int32_t free : usage.free) all += " " + std::to_string(free);
    all += ";";
  }
  return all;
}

TEST(Inventory, UsageIncludesOnlyDevicesThatAreLocalToTheNode) {
  auto everywhere = draNetNics("rack");
  everywhere.nodes = {{}, {}, true};
  Cluster cluster({exampleGpus("n1", 1, true), nvidiaGpus("n1", 2), nvidiaGpus("n2"), everywhere});
  for (const auto& each : {exampleShare(10), exampleShare(20), devicesOfClass(kNvidiaGpu)})
    cluster.take(each);
  cluster.set(taintRule({{}, {}, "gpu-1"}));
  EXPECT_EQ(localDevices(cluster.inventory, "n1"), "gpu.example.com 700;gpu.nvidia.com 0 0;");
}

// Applies random changes to an inventory, and tracks the objects that exist afterwards.
struct History {
  explicit History(std::uint64_t seed) : rng(seed) {
    choices.push_back(exampleGpus("n1", 2, true));
    choices.push_back(draNetNics("n2", 2));
  }

  AffectedNodes changeSlice() {
    auto slice = choices[rng.below(choices.size())];
    const auto kind = rng.below(12);
    if (kind == 0) {
      slices.erase(slice.meta.name);
      return cluster.inventory.set(slice.meta.name, kubeapi::ResourceSlicePtr());
    }
    if (kind == 1) ++slice.pool_generation;
    if (kind == 2) slice.nodes = {{}, {}, true};
    if (kind == 3) slice.nodes.name = "n2";
    if (kind == 4) {
      slice.nodes = {};
      slice.per_device_node_selection = true;
      for (auto& device : slice.devices) device.nodes.name = nodes[rng.below(2)];
    }
    return cluster.set(slices[slice.meta.name] = slice);
  }

  AffectedNodes change() {
    const auto kind = rng.below(10);
    if (kind < 3) return changeSlice();
    if (kind == 3) return cluster.set(rule = taintRule({{}, nodes[rng.below(2)], "gpu-0"}));
    if (kind < 6 && !held.empty()) {
      std::swap(held[rng.below(held.size())], held.back());
      const auto gone = held.back();
      held.pop_back();
      return cluster.inventory.release(gone);
    }
    const bool blind = rng.below(3) == 0;
    const auto& request = requests[rng.below(requests.size())];
    cluster.ask(request, {.as_if_unused = blind}, nodes[rng.below(2)]);
    if (cluster.last.allocations.empty()) return {};
    auto affected = cluster.inventory.hold(held.emplace_back(cluster.last.allocations[0]));
    EXPECT_TRUE(blind || cluster.inventory.findConflict(held.back()) == nullptr);
    return affected;
  }

  std::string answers(Cluster& of, const char* node) const {
    std::string all = localDevices(of.inventory, node);
    for (const auto& request : requests) all += of.ask(request, {}, node) + ";";
    return all;
  }

  const std::vector<const char*> nodes = {"n1", "n2"};
  const std::vector<kubeapi::DeviceSubRequest> requests = {
      devicesOfClass(kNvidiaGpu), devicesOfClass(kDraNet), migPartitions("1g.5gb", 2),
      migPartitions("3g.20gb"), exampleShare(40)};
  std::vector<kubeapi::ResourceSlice> choices = nvidiaDynamicMig("n1", 2);
  base::Rng rng;
  Cluster cluster;
  std::map<Symbol, kubeapi::ResourceSlice> slices;
  std::vector<kubeapi::Allocation> held;
  kubeapi::DeviceTaintRule rule = taintRule({"none", {}, {}});
};

TEST(Inventory, TheOrderOfChangesDoesNotMatter) {
  for (std::uint64_t seed = 0; seed < 10; ++seed) {
    SCOPED_TRACE(seed);
    History history(seed);
    Inventory& inventory = history.cluster.inventory;
    std::map<Symbol, std::string> known;
    for (int step = 0; step < 200; ++step) {
      const AffectedNodes affected = history.change();
      Cluster fresh;
      for (const auto& each : history.held) fresh.inventory.hold(each);
      fresh.set(history.rule);
      for (const auto& [name, slice] : history.slices) fresh.set(slice);
      for (const char* node : history.nodes) {
        if (step == 0 || affected.all || std::ranges::count(affected.names, Symbol(node)) > 0)
          known[node] = history.answers(history.cluster, node);
        ASSERT_EQ(known[node], history.answers(fresh, node)) << step;
      }
      for (const auto& each : history.held)
        ASSERT_EQ(inventory.findConflict(each), fresh.inventory.findConflict(each)) << step;
    }
    for (const auto& [name, slice] : history.slices)
      inventory.set(name, kubeapi::ResourceSlicePtr());
    for (const auto& each : history.held) inventory.release(each);
    EXPECT_TRUE(inventory.state().pools.empty());
    EXPECT_TRUE(inventory.state().pools_of_node.empty());
  }
}

}  // namespace
}  // namespace stowage::dra
