// Devices tracks the free shares of each device of one resource, such as shared GPUs. A request for
// less than a device must fit on one device, and a larger request takes whole devices. ClusterState
// has only the totals, which cannot tell whether a request fits. Single-threaded.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "placement/cluster_state.h"

namespace stowage::placement {

// Devices of one node that a pod occupies; bit d is device d.
using DeviceSet = std::uint64_t;
// Pass this as a device number to select the fullest device on which the request fits.
inline constexpr std::uint32_t kTightestDevice = ~std::uint32_t{0};

class Devices {
 public:
  static constexpr std::size_t kMaxOnNode = 64;  // Further devices of a node are ignored.

  // `shares` is the number of shares in one device, at least 1.
  Devices(ResourceId resource, std::int32_t shares) : resource_(resource), shares_(shares) {}

  [[nodiscard]] ResourceId resource() const { return resource_; }
  [[nodiscard]] std::int32_t shares() const { return shares_; }

  // Sets the number of the node's devices, and makes them all free.
  void setCount(NodeIndex node, std::size_t count);
  void setFree(NodeIndex node, std::span<const std::int32_t> free);
  // Free shares of each device of the node.
  [[nodiscard]] std::span<const std::int32_t> free(NodeIndex node) const {
    return node < free_.size() ? std::span<const std::int32_t>(free_[node])
                               : std::span<const std::int32_t>();
  }
  // Returns the number of whole devices that a request takes, or 0 if it shares one.
  [[nodiscard]] std::int64_t wholeDevices(std::int64_t amount) const {
    return amount < shares_ ? 0 : (amount + shares_ - 1) / shares_;
  }

  // Subtracts the amount from the free shares of a node's devices, as far as it fits. If it is less
  // than a device, returns what was free on the chosen device before. Otherwise returns 0.
  static std::int32_t takeFrom(std::span<std::int32_t> devices, std::int32_t shares,
                               std::int64_t amount);

  [[nodiscard]] bool fits(NodeIndex node, std::int64_t amount) const;
  // The amount must fit on the node. If it is less than a device, `device` is tried first.
  DeviceSet take(NodeIndex node, std::int64_t amount, std::uint32_t device = kTightestDevice);
  // `taken` is what take() returned for this amount.
  void giveBack(NodeIndex node, std::int64_t amount, DeviceSet taken);

 private:
  ResourceId resource_;
  std::int32_t shares_;
  std::vector<std::vector<std::int32_t>> free_;  // [node][device]
};

}  // namespace stowage::placement
