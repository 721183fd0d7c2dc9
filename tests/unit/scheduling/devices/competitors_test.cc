// Tests pods that compete for devices with pending pods of another scheduler (competitors). That
// scheduler does not run here, so each test writes its allocations directly.
#include "unit/scheduling/devices/device_fixture.h"

namespace stowage::testing::devices {
namespace {

using ::testing::Contains;
using ::testing::Not;

class Competition : public Claims {
 protected:
  Competition() { addNode("a", 2); }
  static PodBuilder theirs(const char* name = "theirs") {
    return makePod(name).scheduler("default-scheduler");
  }
  // Creates a pod for our scheduler, deletes it once it is bound, and returns how long it waited.
  base::Duration timeUntilBound() {
    const std::string name = fmt::format("ours-{}", pods.log.size());
    add(makePod(name), gpus());
    base::Duration time{};
    for (; nodeOf(name).empty() && time < 60s; time += 500ms) advance(500ms);
    pods.erase(name);
    settle();
    return time;
  }
};

TEST_F(Competition, ThePodGivesUpAContestedDeviceBeforeWritingItsAllocation) {
  add(theirs(), gpus(2));
  add(makePod("p"), gpus(2));
  run(1s);
  allocate("theirs", "a");
  run(20s);
  EXPECT_THAT(writes, Not(Contains("allocate")));
  EXPECT_THAT(h().notes("DeviceYielded"), ElementsAre(HasSubstr("gpu.nvidia.com/a/gpu-0")));
  claims.erase("theirs");
  pods.erase("theirs");
  EXPECT_EQ(nodeOf("p"), "a");
}

TEST_F(Competition, OnlyAPodThatCouldUseTheSameDevicesDelaysTheBind) {
  const auto beside = [&](const PodBuilder& pod, const kubeapi::DeviceClaim& spec) {
    add(pod, spec);
    const base::Duration time = timeUntilBound();
    pods.erase("theirs");
    claims.erase("theirs");
    return time;
  };
  publish(draNetNics("a"));
  PodBuilder gated = theirs();
  gated.edit().spec.scheduling_gates = {"queue"};
  EXPECT_EQ(beside(theirs(), gpus()), 2s);
  EXPECT_EQ(beside(gated, gpus()), 0s);
  EXPECT_EQ(beside(theirs().requireNodeName("b"), gpus()), 0s);
  EXPECT_EQ(beside(theirs(), gpus(1, "device.driver == 'other'")), 0s);
  EXPECT_EQ(beside(theirs(), deviceClaim({devicesOfClass(kDraNet)})), 0s);
  add(theirs("plain").cpu("1"));
  EXPECT_EQ(timeUntilBound(), 0s);
  add(theirs().request(kGpuResource, "1"));
  EXPECT_EQ(timeUntilBound(), 2s);
}

TEST_F(Competition, AGangIsDelayedOnceForAllItsMembers) {
  add(theirs(), gpus());
  for (const char* name : {"g-0", "g-1"}) add(inGang(makePod(name), "g", 2), gpus());
  run(1s);
  EXPECT_EQ(nodeOf("g-0") + nodeOf("g-1"), "");
  run(1s);
  EXPECT_EQ(nodeOf("g-0") + nodeOf("g-1"), "aa");
}

TEST_F(Competition, ACompetitorThatArrivesDuringTheWriteStillDelaysTheBind) {
  add(makePod("p"), gpus(2));
  serveWrites(2);
  add(theirs(), gpus());
  run(1s);
  allocate("theirs", "a");
  run(5s);
  EXPECT_EQ(nodeOf("p") + devicesOf("p"), "");
}

TEST_F(Competition, ANominatedCompetitorDelaysTheBindForLonger) {
  add(theirs().nominated("a"), gpus());
  EXPECT_EQ(timeUntilBound(), 10s);
}

TEST_F(Competition, ABoundPodCompetesUntilTheWatchShowsItsAllocation) {
  add(theirs(), gpus());
  settle();
  pods.edit("theirs", [](auto& pod) { pod.spec.node_name = "a"; });
  add(makePod("p"), gpus(2));
  run(1s);
  allocate("theirs", "a");
  run(5s);
  EXPECT_THAT(writes, Not(Contains("allocate")));
}

TEST_F(Competition, APodThatWasCreatedWithANodeNameCausesNoDelay) {
  add(theirs().node("a"), gpus());
  EXPECT_EQ(timeUntilBound(), 0s);
}

// The bind of pod p is delayed for a competitor that never gets a node. Each test makes p's node
// unsuitable during that delay, and TearDown() checks that p gets neither a node nor devices.
class WhileWaiting : public Competition {
 protected:
  WhileWaiting() {
    add(theirs(), gpus(3));
    add(makePod("p").cpu("1").hostPort(80).antiAffinity("app=foe", "kubernetes.io/hostname"),
        gpus());
    run(1s);
  }
  void TearDown() override {
    run(5s);
    EXPECT_EQ(nodeOf("p") + devicesOf("p"), "");
  }
};

TEST_F(WhileWaiting, ThePodIsNotBoundIfAnotherSchedulerTakesTheCapacity) {
  add(theirs("large").cpu("1000").node("a"));
}
TEST_F(WhileWaiting, ThePodIsNotBoundIfAnotherSchedulerTakesTheHostPort) {
  add(theirs("web").hostPort(80).node("a"));
}
TEST_F(WhileWaiting, ThePodIsNotBoundIfANewPodViolatesItsAntiAffinity) {
  add(theirs("foe").label("app", "foe").node("a"));
}
TEST_F(WhileWaiting, ThePodIsNotBoundIfTheNodeIsCordoned) {
  publish(node("a").unschedulable().edit());
}

TEST_F(WhileWaiting, ThePodIsNotBoundIfTheDevicesAreTainted) {
  kubeapi::ResourceSlice slice = nvidiaGpus("a", 2);
  for (kubeapi::Device& device : slice.devices) device.taints = {{"hot", {}, "NoSchedule"}};
  publish(slice);
}

TEST_F(Competition, NoMemberIsBoundIfAMemberWithoutDevicesLosesItsNode) {
  addNode("b", 0);
  add(theirs(), gpus(3));
  add(inGang(makePod("g-0").cpu("1").requireNodeName("b"), "g", 2));
  add(inGang(makePod("g-1"), "g", 2), gpus());
  run(1s);
  add(theirs("large").cpu("1000").node("b"));
  run(5s);
  EXPECT_EQ(nodeOf("g-0") + nodeOf("g-1") + devicesOf("g-1"), "");
  pods.erase("large");
  run(20s);
  EXPECT_EQ(nodeOf("g-0") + nodeOf("g-1"), "ba");
}

}  // namespace
}  // namespace stowage::testing::devices
