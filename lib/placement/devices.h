// Devices: the devices that a resource of the nodes consists of, and what is free on each of them.
// An amount of the resource is counted in shares. A request for less than a device fits on one
// device; a larger one takes whole devices. ClusterState holds the sums; this table tells whether
// the free shares are where a pod can use them.
// Single-threaded, pure.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "placement/cluster_state.h"

namespace stowage::placement {

// Devices of one node that a pod occupies; bit d is device d.
using DeviceSet = std::uint64_t;
// Instead of the number of a device: the fullest one on which the share fits.
inline constexpr std::uint32_t kTightestDevice = ~std::uint32_t{0};

class Devices {
 public:
  static constexpr std::size_t kMostOnNode = 64;  // more devices of a node are not counted

  // `shares`: how many make up one device, at least 1.
  Devices(ResourceId resource, std::int32_t shares) : resource_(resource), shares_(shares) {}

  [[nodiscard]] ResourceId resource() const { return resource_; }
  [[nodiscard]] std::int32_t shares() const { return shares_; }

  // All devices of the node are free then.
  void setCount(NodeIndex node, std::size_t count);
  void setFree(NodeIndex node, std::span<const std::int32_t> free);
  // Free shares of each device of the node.
  [[nodiscard]] std::span<const std::int32_t> free(NodeIndex node) const {
    return node < free_.size() ? std::span<const std::int32_t>(free_[node])
                               : std::span<const std::int32_t>();
  }
  // Devices that a request of this amount takes as a whole; 0: it shares one.
  [[nodiscard]] std::int64_t wholeDevices(std::int64_t amount) const {
    return amount < shares_ ? 0 : (amount + shares_ - 1) / shares_;
  }

  // Takes the amount from the free shares of a node's devices. Returns what was free on the device
  // that gives a share; 0 for whole devices. What does not fit takes what there is.
  static std::int32_t takeFrom(std::span<std::int32_t> devices, std::int32_t shares,
                               std::int64_t amount);

  [[nodiscard]] bool fits(NodeIndex node, std::int64_t amount) const;
  // The amount fits on the node. A share takes `device`.
  DeviceSet take(NodeIndex node, std::int64_t amount, std::uint32_t device = kTightestDevice);
  // `taken` is what take() returned for this amount.
  void giveBack(NodeIndex node, std::int64_t amount, DeviceSet taken);

 private:
  ResourceId resource_;
  std::int32_t shares_;
  std::vector<std::vector<std::int32_t>> free_;  // [node][device]
};

}  // namespace stowage::placement
