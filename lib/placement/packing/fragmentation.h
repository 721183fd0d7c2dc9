// Fragmentation: the free capacity of a node that typical pods cannot use, as a mean over these
// pods. On a node with accelerators it is the measure of Fragmentation Gradient Descent (FGD; Weng
// et al., "Beware of Fragmentation", USENIX ATC'23): all of it where a pod does not fit, else the
// parts of devices that are too small. On other nodes it is what whole copies of a pod leave over.
// A snapshot. Single-threaded. The cost of each function is bounded, whatever pods ask for.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "placement/devices.h"
#include "placement/packing/device_value.h"
#include "placement/packing/resource_scale.h"
#include "placement/packing/typical_pods.h"

namespace stowage::placement {

class Fragmentation {
 public:
  static constexpr std::size_t kMaxShapes = 64;

  // What a node has left.
  struct Free {
    NodeClass node_class = kPlain;
    ResourceScale::Amounts amounts{};
    std::uint64_t refusing = 0;  // shapes whose labels the node lacks, a bit each
    std::size_t device_count = 0;
    std::array<std::int32_t, Devices::kMostOnNode> devices;  // free shares of each
  };

  // `scale` and `devices` (null: no resource consists of devices) outlive it.
  Fragmentation(const ResourceScale& scale, const Devices* devices)
      : scale_(scale), devices_(devices) {}

  // renew() must follow.
  void setDevices(const Devices* devices) { devices_ = devices; }
  // The first of `pods` count.
  void renew(std::span<const TypicalPod> pods);
  [[nodiscard]] bool hasDevices() const { return device_resource_ < ResourceScale::kMaxResources; }
  // The sums of the node's resources say all: none of its devices is partly free.
  [[nodiscard]] bool isWhole(NodeIndex node) const {
    return !hasDevices() || std::ranges::all_of(devices_->free(node), [this](std::int32_t free) {
      return free == 0 || free == devices_->shares();
    });
  }

  [[nodiscard]] Free freeOn(NodeIndex node, NodeClass node_class,
                            const ResourceScale::Amounts& amounts, std::uint64_t refusing) const;
  [[nodiscard]] double of(const Free& free) const;
  // The pod takes its part. Returns the capacity that its share of a device makes useless beside it
  // (device_value.h).
  double take(Free& free, const ResourceScale::Amounts& pod) const;

 private:
  // A number for each shape. They are computed in whole blocks, which the compiler turns into
  // vector instructions; those beyond the last shape count nothing.
  using PerShape = std::array<double, kMaxShapes>;
  static constexpr std::size_t kBlock = 8;

  // Shapes that ask for the same of the accelerators leave the same of them unused.
  struct DeviceDemand {
    std::uint32_t accelerators = 0;  // a bit for each resource
    std::int32_t devices = 0;        // how many it takes a part of, or all of
    std::int32_t shares = 0;         // of each of them
    friend bool operator==(const DeviceDemand&, const DeviceDemand&) = default;
  };

  void valueDevices(std::span<const TypicalPod> pods);
  [[nodiscard]] DeviceDemand demandOf(const ResourceScale::Amounts& pod) const;
  void countCopies(const Free& free, PerShape& copies) const;
  [[nodiscard]] double unusedByCopies(double capacity, const PerShape& copies) const;
  [[nodiscard]] double unusedBy(const DeviceDemand& demand, const Free& free,
                                double capacity) const;

  const ResourceScale& scale_;
  const Devices* devices_;
  std::size_t device_resource_ = ResourceScale::kMaxResources;
  DeviceValue device_value_;
  std::size_t shapes_ = 0;
  PerShape shares_{};  // they add up to 1
  PerShape sizes_{};   // capacity of one copy
  // [resource]: how many copies one unit holds. Where the shape does not request the resource, 0
  // and a bias that no minimum can reach.
  std::array<PerShape, ResourceScale::kMaxResources> copies_{};
  std::array<PerShape, ResourceScale::kMaxResources> bias_{};
  std::vector<DeviceDemand> demands_;
  std::array<std::uint8_t, kMaxShapes> demand_of_{};
};

}  // namespace stowage::placement
