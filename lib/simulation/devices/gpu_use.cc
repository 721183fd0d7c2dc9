#include "simulation/devices/gpu_use.h"

#include <algorithm>

#include "dra/inventory.h"
#include "kubeapi/resources.h"

namespace stowage::simulation {
namespace {

double fractionOf(const kubeapi::Quantity* part, const kubeapi::Quantity& whole) {
  if (part == nullptr || whole.milliValue() <= 0) return 0;
  return static_cast<double>(part->milliValue()) / static_cast<double>(whole.milliValue());
}

double gpusIn(const dra::Inventory& inventory, const dra::DeviceUse& use) {
  double gpus = use.device.consumes_counters.empty() ? 1 : 0;
  for (const kubeapi::CounterSet& taken : use.device.consumes_counters) {
    const kubeapi::CounterSet* all = inventory.findCounterSet(use.slice, taken.name);
    if (all == nullptr) continue;
    for (const auto& [name, whole] : all->counters) {
      // A counter of 1 marks a position.
      if (whole.value() > 1)
        gpus = std::max(gpus, fractionOf(kubeapi::findResource(taken.counters, name), whole));
    }
  }
  return gpus;
}

double partHeld(const kubeapi::AllocatedDevice& held, const kubeapi::Device& device) {
  if (held.admin_access) return 0;
  double part = held.share_id ? 0 : 1;
  for (const kubeapi::DeviceCapacity& each : device.capacity)
    part = std::max(
        part, fractionOf(kubeapi::findResource(held.consumed_capacity, each.name), each.value));
  return part;
}

}  // namespace

GpuUse::GpuUse(const ClusterObjects& objects) {
  dra::Inventory inventory;
  for (const auto& slice : objects.all<kubeapi::ResourceSlice>()) {
    if (!slice->driver.view().starts_with("gpu.")) continue;
    inventory.set(slice->meta.name, slice);
    of_nodes_[slice->nodes.name] += static_cast<double>(slice->shared_counters.size());
  }
  std::unordered_map<std::string, std::pair<const kubeapi::Device*, double>> devices;
  for (auto& node : of_nodes_) {
    inventory.visitLocalDevices(node.first, [&](const dra::DeviceUse& use) {
      if (use.device.consumes_counters.empty()) ++node.second;
      const kubeapi::DeviceId id{use.slice.driver, use.slice.pool, use.device.name};
      devices[id.text()] = {&use.device, gpusIn(inventory, use)};
    });
  }
  for (const auto& claim : objects.all<kubeapi::ResourceClaim>()) {
    if (claim->allocation == nullptr) continue;
    double gpus = 0;
    for (const kubeapi::AllocatedDevice& held : claim->allocation->devices) {
      if (const auto found = devices.find(held.id.text()); found != devices.end())
        gpus += found->second.second * partHeld(held, *found->second.first);
    }
    for (const kubeapi::ClaimConsumer& pod : claim->reserved_for)
      of_pods_[claim->meta.ns.str() + "/" + pod.name.str()] +=
          gpus / static_cast<double>(claim->reserved_for.size());
  }
}

double GpuUse::shareOf(const kubeapi::Pod& pod, const Symbol& node) const {
  const auto all = of_nodes_.find(node);
  if (all == of_nodes_.end() || all->second == 0) return 0;
  const auto held = of_pods_.find(kubeapi::objectKey(pod.meta));
  return held == of_pods_.end() ? 0 : held->second / all->second;
}

}  // namespace stowage::simulation
