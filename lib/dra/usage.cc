#include "dra/usage.h"

#include <algorithm>
#include <cmath>

#include "dra/shares.h"
#include "dra/state.h"

namespace stowage::dra {
namespace {

template <typename Visit>
void visitLocalPools(const Inventory& inventory, const Symbol& node, const Visit& visit) {
  const auto index = inventory.state().pools_of_node.find(node);
  if (index == inventory.state().pools_of_node.end()) return;
  std::int64_t steps = 0;
  for (const auto& [pool, slices] : index->second) {
    if (const Layout* layout = pool->viewFrom(node, nullptr, steps).layout)
      visit(pool->key(), *layout);
  }
}

bool namesNode(const PoolDevice& device, const Symbol& node) {
  return nodesOf(*device.slice->object, *device.spec).name == node;
}

template <typename Visit>
void visitAllocated(const Pool::Key& pool, const Layout& layout,
                    std::span<const kubeapi::Allocation> allocations, const Visit& visit) {
  for (const kubeapi::Allocation& allocation : allocations) {
    for (const kubeapi::AllocatedDevice& taken : allocation.devices) {
      if (taken.admin_access || taken.id.driver != pool.first || taken.id.pool != pool.second)
        continue;
      const auto device = std::ranges::find_if(
          layout.devices, [&](const auto& each) { return each.spec->name == taken.id.device; });
      if (device != layout.devices.end()) visit(*device, taken);
    }
  }
}

template <typename Entry>
Entry& entryOfDriver(std::vector<Entry>& entries, const Symbol& driver) {
  const auto found = std::ranges::find(entries, driver, &Entry::driver);
  return found != entries.end() ? *found : entries.emplace_back(Entry{driver});
}

std::int32_t partOf(std::int32_t size, double fraction) {
  return static_cast<std::int32_t>(std::lround(size * std::clamp(fraction, 0.0, 1.0)));
}

// Units are ignored, so large counters, such as the bytes of memory, dominate the sum.
double sumOfCounters(const kubeapi::CounterSet& set) {
  double sum = 0;
  for (const auto& [name, amount] : set.counters) sum += static_cast<double>(amount.value());
  return sum;
}

std::int32_t sizeIn(const Inventory& inventory, const PoolDevice& device,
                    const kubeapi::CounterSet& consumed) {
  const kubeapi::CounterSet* set = inventory.findCounterSet(*device.slice->object, consumed.name);
  const double whole = set == nullptr ? 0 : sumOfCounters(*set);
  return whole > 0 ? partOf(kWholeDevice, sumOfCounters(consumed) / whole) : 0;
}

// NVIDIA's static partitions have no counters. The profile "3g.20gb" has three sevenths of a GPU.
std::int32_t sizeWithoutCounters(const PoolDevice& device) {
  static const Symbol nvidia("gpu.nvidia.com");
  static const Symbol profile("profile");
  if (device.slice->object->driver != nvidia) return kWholeDevice;
  for (const kubeapi::DeviceAttribute& attribute : device.spec->attributes) {
    if (attribute.name == profile && !attribute.text.empty())
      return std::clamp(attribute.text.view().front() - '0', 1, 7) * kWholeDevice / 7;
  }
  return kWholeDevice;
}

std::int32_t sizeOfDevice(const Inventory& inventory, const PoolDevice& device) {
  if (device.spec->consumes_counters.empty()) return sizeWithoutCounters(device);
  std::int32_t size = 0;
  for (const auto& set : device.spec->consumes_counters) size += sizeIn(inventory, device, set);
  return size;
}

double heldFraction(const PoolDevice& device) {
  return device.holders->whole > 0 ? 1 : fullness(*device.spec, device.holders->consumed);
}

bool canDraw(const PoolDevice& device, const std::vector<Quantity>& counters) {
  return std::ranges::all_of(
      device.draws, [&](const Draw& draw) { return *draw.amount <= counters[draw.counter]; });
}

bool isAvailable(const PoolDevice& device, const Layout& layout) {
  if (!device.taints.empty()) return false;
  return device.holders->any() ? heldFraction(device) < 1 : canDraw(device, layout.free);
}

void addUsage(const Inventory& inventory, const Symbol& node, const Layout& layout,
              DriverUsage& usage) {
  struct Partitioned {
    std::int32_t free = kWholeDevice;
    bool available = false;  // At least one partition can still be allocated.
  };
  std::map<Symbol, Partitioned> sets;
  for (const PoolDevice& device : layout.devices) {
    if (!namesNode(device, node)) continue;
    usage.shared |= device.spec->allow_multiple_allocations;
    for (const auto& capacity : device.spec->capacity)
      usage.model += static_cast<std::uint64_t>(capacity.value.value());
    for (const auto& consumed : device.spec->consumes_counters) {
      Partitioned& set = sets[consumed.name];
      set.available = set.available || isAvailable(device, layout);
      if (device.holders->any())
        set.free -= partOf(sizeIn(inventory, device, consumed), heldFraction(device));
    }
    if (!device.spec->consumes_counters.empty()) continue;
    const std::int32_t size = sizeWithoutCounters(device);
    usage.total += size;
    usage.free.push_back(device.taints.empty() ? size - partOf(size, heldFraction(device)) : 0);
  }
  for (const auto& [name, set] : sets) {
    usage.total += kWholeDevice;
    usage.free.push_back(set.available ? std::max(set.free, 0) : 0);
  }
}

}  // namespace

std::vector<DriverUsage> usageOn(const Inventory& inventory, const Symbol& node) {
  std::vector<DriverUsage> all;
  visitLocalPools(inventory, node, [&](const Pool::Key& pool, const Layout& layout) {
    addUsage(inventory, node, layout, entryOfDriver(all, pool.first));
  });
  std::erase_if(all, [](const DriverUsage& usage) { return usage.total == 0; });
  return all;
}

std::vector<DriverAmount> takenBy(const Inventory& inventory, const Symbol& node,
                                  std::span<const kubeapi::Allocation> allocations) {
  std::vector<DriverAmount> all;
  const auto add = [&](const PoolDevice& device, const kubeapi::AllocatedDevice& taken) {
    if (!namesNode(device, node)) return;
    const double fraction = taken.share_id ? fullness(*device.spec, taken.consumed_capacity) : 1;
    // A share that consumes nothing still needs the device.
    entryOfDriver(all, taken.id.driver).amount +=
        std::max(partOf(sizeOfDevice(inventory, device), fraction), 1);
  };
  visitLocalPools(inventory, node, [&](const Pool::Key& pool, const Layout& layout) {
    visitAllocated(pool, layout, allocations, add);
  });
  return all;
}

std::int64_t partitionsBlockedBy(const Inventory& inventory, const Symbol& node,
                                 std::span<const kubeapi::Allocation> allocations) {
  std::int64_t blocked = 0;
  visitLocalPools(inventory, node, [&](const Pool::Key& pool, const Layout& layout) {
    if (layout.free.empty()) return;
    std::vector<Quantity> left = layout.free;
    std::vector<const PoolDevice*> taken;
    const auto is_unused = [&](const PoolDevice& device) {
      return !device.holders->any() && std::ranges::count(taken, &device) == 0;
    };
    visitAllocated(pool, layout, allocations, [&](const PoolDevice& device, const auto&) {
      if (!is_unused(device) || sizeOfDevice(inventory, device) >= kWholeDevice) return;
      taken.push_back(&device);
      for (const Draw& draw : device.draws) left[draw.counter] -= *draw.amount;
    });
    if (taken.empty()) return;
    for (const PoolDevice& device : layout.devices) {
      if (is_unused(device) && !canDraw(device, left) && isAvailable(device, layout))
        blocked += sizeOfDevice(inventory, device);
    }
  });
  return blocked;
}

}  // namespace stowage::dra
