// Tests how the scheduler selects a node for a pod with claims, and how it reports and requeues a
// pod that does not fit.
#include "unit/scheduling/devices/device_fixture.h"

namespace stowage::testing::devices {
namespace {

using scheduling::ResourceAccess;
using ::testing::StartsWith;

TEST_F(Claims, AMissingGeneratedClaimIsReportedOnlyAfterThirtySeconds) {
  addNode("a", 1);
  for (const char* name : {"p", "needs-none", "stranger", "forgotten"})
    add(withClaim(makePod(name), ""));
  const auto generate = [&](const char* name, const char* claim) {
    pods.edit(name, [&](auto& pod) { pod.status.resource_claims = {{"entry-0", claim, {}}}; });
    settle();
  };
  run(29s);
  generate("needs-none", "");
  generate("stranger", "c");
  generate("p", "c");
  claims.put(newClaim("c", gpus(), "p"));
  EXPECT_EQ(nodeOf("p") + nodeOf("needs-none"), "aa");
  EXPECT_THAT(h().status.patches, IsEmpty());
  run(2s);
  EXPECT_THAT(told("stranger"), HasSubstr("(Pod is not owner)"));
  EXPECT_THAT(told("forgotten"), HasSubstr("ResourceClaim not created yet"));
  generate("forgotten", "");
  EXPECT_EQ(nodeOf("forgotten"), "a");
}

TEST_F(Claims, AnAllocatedClaimIsUsableWithoutItsClassAndSlice) {
  addNode("a", 0);
  addNode("b", 0);
  add(makePod("p").cpu("3"), deviceClaim({devicesOfClass("gone")}));
  EXPECT_THAT(told("p"), HasSubstr("request r0: device class gone does not exist"));
  allocate("p", "b");
  EXPECT_EQ(nodeOf("p"), "b");
  add(withClaim(makePod("q").cpu("3"), "p"));
  EXPECT_THAT(told("q"), HasSubstr("1 resourceclaim not available on the node"));
  EXPECT_EQ(devicesOf("p"), "b/gpu-0");
}

TEST_F(Claims, AnUnusedAllocationIsClearedBeforeAnyPodIsPreempted) {
  addNode("a", 1);
  addNode("b", 1);
  add(makePod("low").cpu("4").node("a"));
  add(makePod("p").cpu("1").priority(9), gpus());
  allocate("p", "a");
  EXPECT_THAT(told("p"), HasSubstr("deallocation of ResourceClaim completed"));
  EXPECT_EQ(devicesOf("p"), "b/gpu-0");
  EXPECT_THAT(h().evictor.nominations, IsEmpty());
}

TEST_F(Claims, APodPreemptsForCpuButNotForDevices) {
  addNode("a", 1);
  add(makePod("low").cpu("4"), gpus());
  settle();
  add(makePod("p").cpu("1").priority(9), gpus());
  run(20s);
  EXPECT_THAT(h().evictor.nominations, IsEmpty());
  publish(nvidiaGpus("a", 2));
  run(20s);
  EXPECT_EQ(h().evictor.nominations.size(), 1U);
}

TEST_F(Claims, AdminAccessDoesNotOccupyTheDevice) {
  addNode("a", 1);
  auto admin = gpus();
  admin.requests[0].alternatives[0].admin_access = true;
  add(makePod("before"), admin);
  add(makePod("p"), gpus());
  add(makePod("after"), admin);
  EXPECT_EQ(nodeOf("before") + nodeOf("p") + nodeOf("after"), "aaa");
}

TEST_F(Claims, ADeviceThatSeveralNodesCanReachIsAllocatedOnlyOnce) {
  addNode("a", 0);
  addNode("b", 0);
  auto slice = nvidiaGpus("fabric", 1);
  slice.nodes = {{}, {}, true};
  publish(slice);
  add(makePod("p").cpu("3"), gpus());
  add(makePod("rival").cpu("3"), gpus());
  add(withClaim(makePod("q").cpu("3"), "p"));
  EXPECT_EQ(nodeOf("p") + nodeOf("q"), "ab");
  EXPECT_THAT(told("rival"), HasSubstr("cannot allocate all claims"));
}

TEST_F(Claims, PackingTakesTheFullestSharedDevice) {
  addNode("a", 0);
  publish(exampleGpus("a", 2, true));
  for (const int share : {50, 70, 30})
    add(makePod(fmt::format("p{}", share)), deviceClaim({exampleShare(share)}));
  EXPECT_EQ(devicesOf("p30"), "a/gpu-1");
}

TEST_F(Claims, ASelectorErrorIsReportedOnlyIfNoNodeFits) {
  addNode("a", 1);
  addNode("b", 0);
  auto slice = nvidiaGpus("b", 1);
  slice.devices[0].attributes.push_back({"fast", kubeapi::DeviceAttribute::Type::kBool, 1, {}});
  publish(slice);
  for (const char* name : {"p", "q"})
    add(makePod(name), gpus(1, "device.attributes['gpu.nvidia.com'].fast"));
  EXPECT_EQ(nodeOf("p"), "b");
  EXPECT_THAT(told("q"), AllOf(StartsWith("SchedulerError"), HasSubstr("claim default/q"),
                               HasSubstr("no such key: fast")));
}

TEST_F(Claims, AnUnsupportedFeatureIsNamedInThePodsCondition) {
  addNode("a", 1);
  add(makePod("cel"), gpus(1, "isURL(device.driver)"));
  EXPECT_THAT(told("cel"), AllOf(StartsWith("SchedulerError"), HasSubstr("isURL")));
  auto derived = gpus();
  derived.requests[0].alternatives[0].has_derived_attributes = true;
  add(makePod("derived"), derived);
  EXPECT_THAT(told("derived"), HasSubstr("derivedAttributes"));
  disable(options.profile, "DynamicResources");
  start(options);
  add(makePod("p"), gpus());
  EXPECT_THAT(told("p"), HasSubstr("disables the plugin DynamicResources"));
}

TEST_F(Claims, AMissingPermissionForClaimsBlocksOnlyPodsWithDevices) {
  addNode("a", 3);
  h().scheduler->handle(ResourceAccess<kubeapi::DeviceTaintRule>{"not served", false});
  h().scheduler->handle(ResourceAccess<ResourceClaim>{"forbidden"});
  add(makePod("p"), gpus());
  add(makePod("extended").request(kGpuResource, "1"));
  add(makePod("by-class").request("deviceclass.resource.kubernetes.io/gpu.nvidia.com", "1"));
  add(makePod("plain"));
  EXPECT_EQ(nodeOf("plain"), "a");
  EXPECT_THAT(told("p"), HasSubstr("scheduler.resourceClaims.enabled"));
  EXPECT_EQ(told("by-class"), told("p"));
  EXPECT_THAT(told("extended"), HasSubstr("Insufficient nvidia.com/gpu"));
  h().scheduler->handle(ResourceAccess<ResourceClaim>{});
  run(2s);
  EXPECT_EQ(nodeOf("p") + nodeOf("extended") + nodeOf("by-class"), "aaa");
}

TEST_F(Claims, EveryEventThatMakesADeviceAvailableRequeuesThePod) {
  const auto endsWait = [&](const char* name, const std::function<void()>& change) {
    add(makePod(name).request(kGpuResource, "1"));
    run(11s);
    EXPECT_EQ(nodeOf(name), "") << name;
    change();
    EXPECT_NE(nodeOf(name), "") << name << ": " << told(name);
  };
  addNode("a", 0);
  endsWait("slice", [&] { publish(nvidiaGpus("a", 1)); });
  endsWait("pod-ends", [&] { pods.erase("slice"); });
  allocate("foreign", "a", "gpu-1");
  publish(nvidiaGpus("a", 2));
  endsWait("claim-deleted", [&] { claims.erase("foreign"); });
  publish(nvidiaGpus("b", 1));
  endsWait("node", [&] { addNode("b", 0); });

  auto slice = nvidiaGpus("a", 3);
  slice.slice_count = 2;
  publish(slice);
  slice.meta.name = "second-half";
  slice.devices.clear();
  endsWait("pool-complete", [&] { publish(slice); });

  const auto rule = std::make_shared<const kubeapi::DeviceTaintRule>(kubeapi::DeviceTaintRule{
      slice.meta, kubeapi::DeviceTaintSelector(), {"hot", {}, "NoSchedule"}});
  h().see(rule);
  publish(nvidiaGpus("b", 2));
  endsWait("rule-deleted", [&] { h().lose(rule); });

  slice = nvidiaGpus("fabric", 1);
  PodBuilder in_rack = makePod("any").requireNode("rack", kubeapi::SelectorOperator::kIn, {"1"});
  slice.nodes = {{}, in_rack.edit().spec.affinity.node_required};
  publish(slice);
  endsWait("label", [&] {
    publish(node("a").label("rack", "1").edit());
    run(2s);
  });

  for (const auto& each : driverClasses())
    h().lose(std::make_shared<const kubeapi::DeviceClass>(each));
  publish(nvidiaGpus("b", 3));
  endsWait("class", [&] {
    for (const auto& each : driverClasses()) publish(each);
  });
  endsWait("plugin", [&] { publish(node("b").allocatable(kGpuResource, "8").edit()); });
}

TEST_F(Claims, AnIncompletePoolIsNoErrorForARequestOfAllDevices) {
  addNode("a", 0);
  auto slice = nvidiaGpus("a", 2);
  slice.slice_count = 2;
  publish(slice);
  auto all = gpus();
  all.requests[0].alternatives[0].allocation_mode = "All";
  add(makePod("p"), all);
  EXPECT_THAT(told("p"), AllOf(StartsWith("Unschedulable"), HasSubstr("pool is incomplete")));
  slice.slice_count = 1;
  publish(slice);
  EXPECT_EQ(nodeOf("p"), "a");
}

}  // namespace
}  // namespace stowage::testing::devices
