// A fixture that runs one scheduler against a simulated API server (World), with helpers for tests
// of ResourceClaims. Not thread safe.
#pragma once

#include <gmock/gmock.h>

#include "unit/scheduling/devices/device_world.h"

namespace stowage::testing::devices {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

inline constexpr const char* kGpuResource = "nvidia.com/gpu";

class Claims : public ::testing::Test, public World {
 protected:
  Claims() {
    options.preemption = true;
    start(options);
    for (const auto& each : driverClasses()) publish(each);
  }
  Instance& h() { return *instances.at(options.profile.scheduler_name); }

  static NodeBuilder node(const std::string& name) { return makeNode(name).cpu("4").memory("8Gi"); }
  void addNode(const std::string& name, int devices) {
    publish(node(name).edit());
    if (devices > 0) publish(nvidiaGpus(name, devices));
  }
  static kubeapi::DeviceClaim gpus(int count = 1, const std::string& selector = {}) {
    return deviceClaim({devicesOfClass(kNvidiaGpu, count, selector)});
  }
  void add(const PodBuilder& pod) { pods.put(*pod.build()); }
  // Adds the pod together with a claim that has the pod's name.
  void add(const PodBuilder& pod, const kubeapi::DeviceClaim& spec) {
    claims.put(newClaim(pod.build()->meta.name, spec));
    add(withClaim(pod, pod.build()->meta.name));
  }
  // Allocates a device to the claim, as another scheduler would.
  void allocate(const Symbol& name, const std::string& on, const Symbol& device = "gpu-0") {
    kubeapi::Allocation allocation;
    allocation.devices.emplace_back().id = {kNvidiaGpu, on, device};
    allocation.node_selector =
        makePod("any").requireNodeName(on).edit().spec.affinity.node_required;
    ResourceClaim claim =
        claims.find(name) != nullptr ? *claims.find(name) : newClaim(name, gpus());
    claim.allocation = std::make_shared<const kubeapi::Allocation>(allocation);
    claim.meta.finalizers = {Symbol(kubeapi::kClaimFinalizer)};
    claims.put(claim);
  }
  void serveWrites(int count, Fate fate = Fate::kServed) {
    for (; count > 0; --count) {
      think(h());
      ASSERT_TRUE(serveWrite(h(), fate));
    }
  }
  void runUntilBind() {
    serves_binds = false;
    settle();
    serves_binds = true;
    ASSERT_FALSE(h().binder.requests.empty()) << h().lastCondition();
  }
  void refuseBind() {
    runUntilBind();
    serveBind(h(), Fate::kRefused);
  }

  // nodeOf(), devicesOf() and told() first call settle(), which does not advance the clock.
  std::string nodeOf(const std::string& pod) {
    settle();
    return pods.all.at(pod)->spec.node_name.str();
  }
  std::string devicesOf(const std::string& claim) {
    settle();
    std::string text;
    if (const auto& allocation = claims.all.at(claim)->allocation) {
      for (const auto& each : allocation->devices)
        text += (text.empty() ? "" : " ") + each.id.pool.str() + "/" + each.id.device.str();
    }
    return text;
  }
  // Returns the last condition that the scheduler wrote for the pod, as "reason: message".
  std::string told(std::string_view pod) {
    settle();
    std::string text;
    for (const auto& patch : h().status.patches) {
      if (patch.pod.name.view() == pod && !patch.reason.empty())
        text = patch.reason + ": " + patch.message;
    }
    return text;
  }

  HarnessOptions options;
};

}  // namespace stowage::testing::devices
