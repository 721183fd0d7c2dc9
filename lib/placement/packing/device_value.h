// DeviceValue computes the worth of the free part of a device from the sizes that pods request. A
// whole device is worth kWhole, and a part is worth as much as the best requests that fit into it.
// For example, if most pods take 810 of 1,000 shares, the remaining 190 are worth nothing, and such
// a pod costs a whole device. A pod that wastes nothing costs the same on every device.
//
// The worth of a share is its dual price in the linear program that packs all shares into as few
// devices as possible (Gilmore and Gomory, 1961). Pure; plain value.
#pragma once

#include <cstdint>
#include <vector>

namespace stowage::placement {

class DeviceValue {
 public:
  static constexpr std::int64_t kWhole = std::int64_t{1} << 20;
  static constexpr std::size_t kMaxSizes = 32;  // Only the most frequent sizes count.

  struct Demand {
    std::int32_t shares = 0;    // The size of a request, from 1 to the shares of a whole device.
    std::uint64_t devices = 0;  // The number of requests of this size.
  };

  DeviceValue() = default;
  // Each size may occur only once. Without any demand, the worth is proportional to the shares.
  DeviceValue(std::int32_t shares_of_device, std::vector<Demand> demand);

  // Returns the worth of a device with this number of free shares.
  [[nodiscard]] std::int64_t of(std::int32_t free) const {
    return values_[static_cast<std::size_t>(free)];
  }

 private:
  std::vector<std::int64_t> values_{0};  // Indexed by the number of free shares.
};

}  // namespace stowage::placement
