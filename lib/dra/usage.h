// How much of each driver's devices a node has, and how much of it allocations take. Amounts are in
// thousandths of a device, and a counter set with all its partitions is one device. Only devices
// that name the node count. These are estimates for scores and prices: allocate() decides what
// fits.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "dra/inventory.h"

namespace stowage::dra {

inline constexpr std::int32_t kWholeDevice = 1000;

struct DriverUsage {
  Symbol driver;
  std::int64_t total = 0;
  std::vector<std::int32_t> free = {};  // The free amount of each device, or 0 if it is tainted.
  bool shared = false;                  // some device allows multiple allocations
  std::uint64_t model = 0;              // equal on nodes whose devices have the same capacities
  friend bool operator==(const DriverUsage&, const DriverUsage&) = default;
};
std::vector<DriverUsage> usageOn(const Inventory& inventory, const Symbol& node);

struct DriverAmount {
  Symbol driver;
  std::int64_t amount = 0;
};
// Returns how much the allocations take from each driver. A share counts by the largest fraction
// that it takes of any capacity.
std::vector<DriverAmount> takenBy(const Inventory& inventory, const Symbol& node,
                                  std::span<const kubeapi::Allocation> allocations);

// Returns the total size of the other free partitions that would become unavailable if these
// allocations were made. Allocating a device that uses its whole counter set causes no
// fragmentation, and does not count.
std::int64_t partitionsBlockedBy(const Inventory& inventory, const Symbol& node,
                                 std::span<const kubeapi::Allocation> allocations);

}  // namespace stowage::dra
