// Tests how the scheduler updates ResourceClaims between selecting a node and binding the pod, and
// how it rolls those updates back.
#include "unit/scheduling/devices/device_fixture.h"

namespace stowage::testing::devices {
namespace {

class ClaimBinding : public Claims {
 protected:
  ClaimBinding() { addNode("a", 2); }
  double conflicts(const std::string& outcome) {
    return h().metrics.value("stowage_scheduler_device_conflicts_total", "outcome=" + outcome);
  }
  void needAttachment() {
    auto slice = nvidiaGpus("a", 2);
    for (auto& device : slice.devices) {
      device.binding_conditions = {"Attached"};
      device.binding_failure_conditions = {"Broken"};
    }
    publish(slice);
  }
  void driverSets(const Symbol& name, const Symbol& type) {
    settle();
    claims.edit(name, [&](ResourceClaim& claim) {
      kubeapi::Condition condition;
      condition.type = type;
      condition.status = "True";
      claim.device_statuses = {{claim.allocation->devices[0].id, {}, {condition}}};
    });
  }
  static PodBuilder member(const char* name) { return inGang(makePod(name), "g", 2); }
};

TEST_F(ClaimBinding, WritesTheFinalizerAllocationAndBindButNoNomination) {
  claims.put(newClaim("c", gpus()));
  add(withClaim(withClaim(makePod("p"), "c"), "c"));
  EXPECT_EQ(devicesOf("c"), "a/gpu-0");
  EXPECT_THAT(writes, ElementsAre("finalizers", "allocate", "bind"));
  EXPECT_THAT(h().status.patches, IsEmpty());
}

TEST_F(ClaimBinding, PodsShareAClaimWhileItIsBeingAllocated) {
  add(makePod("p"), gpus());
  add(withClaim(makePod("q"), "p"));
  settle();
  add(withClaim(makePod("later"), "p"));
  settle();
  EXPECT_THAT(writes, ElementsAre("finalizers", "allocate", "bind", "bind", "reservedFor", "bind"));
}

TEST_F(ClaimBinding, AClaimHasAtMost256Pods) {
  publish(node("a").pods("300").edit());
  claims.put(newClaim("c", gpus()));
  for (int i = 0; i <= 256; ++i) add(withClaim(makePod(fmt::format("p{}", i)), "c"));
  run(3s);
  EXPECT_THAT(told("p256"), HasSubstr("available: resourceclaim in use"));
  pods.erase("p0");
  EXPECT_EQ(nodeOf("p256"), "a");
}

TEST_F(ClaimBinding, ARefusedBindFreesTheDevices) {
  add(makePod("p"), gpus(2));
  add(makePod("q"), gpus(2));
  refuseBind();
  EXPECT_EQ(devicesOf("p"), "");
  EXPECT_EQ(nodeOf("q"), "a");
}

TEST_F(ClaimBinding, ARefusedWriteFreesTheDevices) {
  add(makePod("p"), gpus(2));
  add(makePod("q"), gpus(2));
  serveWrites(1, Fate::kRefused);
  EXPECT_THAT(told("p"), HasSubstr("add finalizer to claim default/p: no"));
  EXPECT_EQ(nodeOf("q"), "a");
}

TEST_F(ClaimBinding, AFullWriteQueueDelaysThePodWithoutAnError) {
  h().volumes.full = true;
  add(makePod("p"), gpus());
  run(1s);
  h().volumes.full = false;
  run(1s);
  EXPECT_EQ(nodeOf("p"), "a");
  EXPECT_EQ(told("p"), "");
}

TEST_F(ClaimBinding, AClaimThatAnotherSchedulerAllocatedFirstIsUsedAsItIs) {
  add(makePod("p"), gpus());
  serveWrites(1);
  allocate("p", "a", "gpu-1");
  EXPECT_THAT(told("p"), HasSubstr("claim default/p got allocated elsewhere in the meantime"));
  run(2s);
  EXPECT_EQ(nodeOf("p"), "a");
  EXPECT_EQ(devicesOf("p"), "a/gpu-1");
}

TEST_F(ClaimBinding, WaitsForTheClaimWatchAndSwitchesDeviceAfterAConflict) {
  add(makePod("p"), gpus());
  serveWrites(1);
  think(h());
  h().claims_stall = true;
  allocate("foreign", "a");
  EXPECT_EQ(devicesOf("p"), "a/gpu-0");
  EXPECT_EQ(nodeOf("p"), "");
  h().claims_stall = false;
  run(20s);
  EXPECT_EQ(devicesOf("p"), "a/gpu-1");
  EXPECT_EQ(conflicts("yielded"), 1);
  EXPECT_EQ(conflicts("bound"), 0);
}

TEST_F(ClaimBinding, TwoSchedulersThatKeepCollidingEventuallyBindBothPods) {
  HarnessOptions other;
  other.profile.scheduler_name = "other";
  start(other);
  for (const char* name : {"other", "stowage-scheduler"})
    add(makePod(name).scheduler(name).request(kGpuResource, "1"));
  run(120s);
  EXPECT_GE(conflicts("yielded"), 2);
  EXPECT_EQ(nodeOf("other") + nodeOf("stowage-scheduler"), "aa");
}

TEST_F(ClaimBinding, AConflictAfterTheBindIsOnlyReported) {
  add(makePod("p"), gpus());
  settle();
  allocate("foreign", "a");
  run(11s);
  EXPECT_THAT(h().notes("DeviceConflict"), ElementsAre(HasSubstr("gpu.nvidia.com/a/gpu-0")));
  EXPECT_EQ(conflicts("bound"), 1);
  claims.erase("foreign");
  add(makePod("q"), gpus());
  EXPECT_EQ(devicesOf("q"), "a/gpu-1") << "p still holds its device";
}

TEST_F(ClaimBinding, APodIsNotBoundOnAReservationFromAStaleWatch) {
  add(makePod("p"), gpus());
  refuseBind();
  h().claims_stall = true;
  serveWrites(1, Fate::kAnswerLost);
  run(20s);
  EXPECT_EQ(nodeOf("p"), "");
  h().claims_stall = false;
  run(20s);
  EXPECT_EQ(nodeOf("p"), "a");
  EXPECT_EQ(devicesOf("p"), "a/gpu-0");
}

TEST_F(ClaimBinding, TheNextLeaderReusesExistingAllocations) {
  add(makePod("p"), gpus());
  add(makePod("q").request(kGpuResource, "1"));
  runUntilBind();
  writes.clear();
  start(options);
  settle();
  EXPECT_THAT(writes, ElementsAre("pod status", "bind", "bind"));
}

TEST_F(ClaimBinding, TheNextLeaderFreesTheClaimsOfPodsThatNoLongerFit) {
  add(makePod("p"), gpus());
  add(makePod("q").request(kGpuResource, "1"));
  runUntilBind();
  publish(node("a").unschedulable().edit());
  start(options);
  EXPECT_EQ(devicesOf("p"), "");
  EXPECT_EQ(claims.all.size(), 1U);
}

TEST_F(ClaimBinding, TheNextLeaderKeepsTheDevicesOfABoundPodDespiteAStaleCache) {
  add(makePod("p"), gpus());
  add(makePod("q").request(kGpuResource, "1"));
  runUntilBind();
  const std::size_t before_binds = pods.log.size();
  settle();
  publish(node("a").unschedulable().edit());
  start(options, 0, pods.log.size() - before_binds).pods_stall = true;
  writes.clear();
  run(60s);
  EXPECT_THAT(told("p"), HasSubstr("unschedulable"));
  EXPECT_THAT(writes, IsEmpty());
}

TEST_F(ClaimBinding, AClaimIsFreedOnlyOnceItsPodCanBeRead) {
  add(makePod("p"), gpus());
  refuseBind();
  ASSERT_TRUE(answer(h()));
  ASSERT_EQ(h().reader.asked.size(), 1U);
  h().scheduler->handle(scheduling::PodReadAnswer{h().reader.asked.front(), std::nullopt});
  h().reader.asked.clear();
  publish(node("a").unschedulable().edit());
  EXPECT_EQ(devicesOf("p"), "a/gpu-0");
  run(6s);
  EXPECT_EQ(devicesOf("p"), "");
}

TEST_F(ClaimBinding, AWaitingPodDoesNotBlockTheDeletionOfItsClaim) {
  add(makePod("p"), gpus());
  runUntilBind();
  deleteClaim("p");
  start(options);
  run(31s);
  EXPECT_THAT(claims.all, IsEmpty());
}

TEST_F(ClaimBinding, APodWaitsForBindingConditions) {
  needAttachment();
  add(makePod("p"), gpus());
  run(60s);
  EXPECT_EQ(nodeOf("p"), "");
  EXPECT_EQ(h().status.patches.at(0).nominated_node, "a");
  EXPECT_EQ(h().notes("BindingConditionsPending").size(), 1U);
  driverSets("p", "Attached");
  EXPECT_EQ(nodeOf("p"), "a");
}

TEST_F(ClaimBinding, AFailedOrTimedOutBindingConditionFreesTheDevices) {
  needAttachment();
  add(makePod("p"), gpus());
  add(makePod("q"), gpus());
  driverSets("p", "Broken");
  EXPECT_THAT(told("p"), HasSubstr("device binding failed: claim=p"));
  EXPECT_EQ(devicesOf("p"), "");
  advance(599s);
  EXPECT_EQ(told("q"), "");
  advance(1s);
  EXPECT_THAT(told("q"), HasSubstr("device binding timeout"));
  EXPECT_EQ(devicesOf("q"), "");
}

TEST_F(ClaimBinding, InitContainersReuseTheExtendedResourcesOfMainContainers) {
  publish(nvidiaGpus("a", 4));
  PodBuilder pod = makePod("p").request(kGpuResource, "1");
  pod.sidecar("side").request(kGpuResource, "1");
  add(pod.initContainer("init").cpu("1").request(kGpuResource, "3"));
  ASSERT_EQ(nodeOf("p"), "a");
  EXPECT_THAT(writes, ElementsAre("create", "allocate", "pod status", "bind"));
  const std::string name = pods.find("p")->status.extended_resource_claim.str();
  EXPECT_THAT(name, ::testing::MatchesRegex("p-extended-resources-[0-9a-f]{8}"));
  EXPECT_EQ(devicesOf(name), "a/gpu-0 a/gpu-1 a/gpu-2 a/gpu-3");
  std::vector<std::string> uses;
  for (const auto& each : last_mappings)
    uses.push_back(each.container.str() + " " + each.request.str());
  EXPECT_THAT(uses, ElementsAre("side container-0-request-0", "main container-2-request-0",
                                "init container-2-request-0", "init container-1-request-1"));
}

TEST_F(ClaimBinding, ADevicePluginTakesPrecedenceOverTheSlicesOfItsNode) {
  addNode("plugin", 8);
  publish(node("plugin").allocatable(kGpuResource, "1").edit());
  for (const char* name : {"p", "q", "r", "s"}) add(makePod(name).request(kGpuResource, "1"));
  EXPECT_THAT(told("s"), HasSubstr("1 Insufficient nvidia.com/gpu, 1 cannot allocate all claims"));
  EXPECT_EQ(claims.all.size(), 2U);
  publish(node("plugin").allocatable(kGpuResource, "0").edit());
  EXPECT_EQ(nodeOf("s"), "plugin");
  EXPECT_EQ(claims.all.size(), 3U);
}

// If the pod's status still named the deleted claim, the kubelet would wait for that claim.
TEST_F(ClaimBinding, TheClaimIsClearedFromTheStatusIfADevicePluginServesTheRetry) {
  add(makePod("p").request(kGpuResource, "1"));
  refuseBind();
  publish(node("a").allocatable(kGpuResource, "1").edit());
  run(2s);
  EXPECT_EQ(nodeOf("p"), "a");
  EXPECT_THAT(claims.all, IsEmpty());
  EXPECT_EQ(pods.find("p")->status.extended_resource_claim.str(), "");
}

TEST_F(ClaimBinding, TheNextLeaderDeletesAClaimThatADevicePluginReplaces) {
  add(makePod("p").request(kGpuResource, "1"));
  runUntilBind();
  publish(node("a").allocatable(kGpuResource, "1").edit());
  start(options);
  run(2s);
  EXPECT_EQ(nodeOf("p"), "a");
  EXPECT_THAT(claims.all, IsEmpty());
}

TEST_F(ClaimBinding, AGangThatDoesNotFitReservesNoDevices) {
  add(member("g-0"), gpus(2));
  add(member("g-1"), gpus(2));
  EXPECT_THAT(told("g-1"), HasSubstr("cannot allocate all claims"));
  EXPECT_THAT(writes, IsEmpty());
  add(makePod("p"), gpus(2));
  EXPECT_EQ(nodeOf("p"), "a");
  addNode("b", 2);
  run(20s);
  pods.erase("p");
  EXPECT_EQ(nodeOf("g-0") + nodeOf("g-1"), "ab");
}

TEST_F(ClaimBinding, MembersThatShareAClaimMustFitOnTheSameNode) {
  addNode("b", 2);
  add(member("g-0").cpu("3"), gpus(2));
  add(withClaim(member("g-1").cpu("3"), "g-0"));
  run(20s);
  EXPECT_THAT(writes, IsEmpty());
  for (const char* name : {"a", "b"}) publish(node(name).cpu("6").edit());
  EXPECT_EQ(nodeOf("g-0") + nodeOf("g-1"), "aa");
}

TEST_F(ClaimBinding, AGangStartsWhenItsLastClaimIsCreated) {
  add(withClaim(member("g-0"), "late"));
  add(member("g-1"), gpus());
  EXPECT_EQ(nodeOf("g-1"), "");
  claims.put(newClaim("late", gpus()));
  EXPECT_EQ(nodeOf("g-0") + nodeOf("g-1"), "aa");
}

TEST_F(ClaimBinding, AGangReleasesAllItsDevicesOnAConflictBeforeItStarts) {
  needAttachment();
  add(member("g-0"), gpus());
  add(member("g-1"), gpus());
  driverSets("g-0", "Attached");
  EXPECT_EQ(nodeOf("g-0"), "");
  allocate("foreign", "a");
  EXPECT_EQ(devicesOf("g-0") + devicesOf("g-1"), "");
}

TEST_F(ClaimBinding, AMemberWhoseBindIsRefusedKeepsItsDevices) {
  for (const char* name : {"g-0", "g-1"}) add(member(name).request(kGpuResource, "1"));
  refuseBind();
  add(makePod("p"), gpus());
  run(20s);
  EXPECT_EQ(nodeOf("g-0") + nodeOf("g-1"), "aa");
  EXPECT_EQ(std::ranges::count(writes, "delete"), 0);
}

}  // namespace
}  // namespace stowage::testing::devices
