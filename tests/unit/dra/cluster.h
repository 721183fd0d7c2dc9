// Cluster wraps an Inventory that has the DeviceClasses of real drivers, and adds helpers that
// allocate devices from it.
#pragma once

#include <gmock/gmock.h>

#include "dra/allocator.h"
#include "testing/builders/devices.h"
#include "testing/builders/node_builder.h"

namespace stowage::dra {

struct Cluster {
  explicit Cluster(const std::vector<kubeapi::ResourceSlice>& slices = {}) {
    inventory.setFeatures(kubeapi::schedulerFeatures(37));
    for (const auto& each : testing::driverClasses()) set(each);
    for (const auto& each : slices) set(each);
  }

  template <typename T>
  AffectedNodes set(const T& object) {
    return inventory.set(object.meta.name, std::make_shared<const T>(object));
  }

  // Returns the names of the allocated devices, or the reason why the allocation failed.
  std::string ask(const std::vector<kubeapi::DeviceClaim>& specs,
                  const AllocateOptions& options = {}, std::string_view node = "n1") {
    using enum AllocateResult::Outcome;
    std::vector<ClaimToAllocate> claims;
    for (const auto& spec : specs) claims.push_back({&spec, "ns/c"});
    last = allocate(inventory, *testing::makeNode(node).build(), claims, options);
    if (last.outcome == kNoDevices) return "no devices";
    if (last.outcome == kInvalidPools) return "invalid pools";
    if (last.outcome == kOutOfSteps) return "out of steps";
    std::string text = last.error;
    for (const auto& allocation : last.allocations)
      for (const auto& each : allocation.devices)
        text += (text.empty() ? "" : " ") + each.id.device.str();
    return text;
  }
  std::string ask(const kubeapi::DeviceSubRequest& request, const AllocateOptions& options = {},
                  std::string_view node = "n1") {
    return ask({testing::deviceClaim({request})}, options, node);
  }

  // Allocates devices on node n1, and records them as in use.
  kubeapi::Allocation take(const kubeapi::DeviceSubRequest& request) {
    ask(request);
    inventory.hold(last.allocations.at(0));
    return last.allocations[0];
  }

  Inventory inventory;
  AllocateResult last;
};

inline kubeapi::DeviceTaintRule taintRule(const kubeapi::DeviceTaintSelector& selector) {
  kubeapi::DeviceTaintRule rule{{}, selector, {"broken", "", "NoSchedule"}};
  rule.meta.name = "rule";
  return rule;
}

}  // namespace stowage::dra
