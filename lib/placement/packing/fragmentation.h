// Fragmentation is the free capacity of a node that a typical pod cannot use, averaged over the
// typical pods. On a plain node, it is what whole copies of the pod leave over. On a node with
// accelerators, it is all free capacity if the pod does not fit, and otherwise the parts of devices
// that are too small. That is the measure of Fragmentation Gradient Descent (FGD; Weng et al.,
// "Beware of Fragmentation", USENIX ATC'23).
// The time of each call is bounded, whatever pods request. Single-threaded.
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

  // The free resources of a node.
  struct Free {
    NodeClass node_class = kPlain;
    ResourceScale::Amounts amounts{};
    std::uint64_t excluded_shapes = 0;  // Bit i is set if the selectors of shape i reject the node.
    std::size_t device_count = 0;
    std::array<std::int32_t, Devices::kMaxOnNode> devices;  // The free shares of each device.
  };

  // `scale` and `devices` must outlive this object. `devices` is null if none are shared.
  Fragmentation(const ResourceScale& scale, const Devices* devices)
      : scale_(scale), devices_(devices) {}

  // Call renew() after this.
  void setDevices(const Devices* devices) { devices_ = devices; }
  // `pods` must be sorted by frequency, because only the first ones count.
  void renew(std::span<const TypicalPod> pods);
  [[nodiscard]] bool hasDevices() const { return device_resource_ < ResourceScale::kMaxResources; }
  [[nodiscard]] bool hasPartlyUsedDevice(NodeIndex node) const {
    return hasDevices() && std::ranges::any_of(devices_->free(node), [this](std::int32_t free) {
             return free != 0 && free != devices_->shares();
           });
  }

  [[nodiscard]] Free freeOn(NodeIndex node, NodeClass node_class,
                            const ResourceScale::Amounts& amounts,
                            std::uint64_t excluded_shapes) const;
  [[nodiscard]] double of(const Free& free) const;
  // Subtracts the pod from `free`. Returns the capacity that its share makes useless on the device
  // (device_value.h).
  double take(Free& free, const ResourceScale::Amounts& pod) const;

 private:
  // One number for each shape. Loops run over whole blocks, so that the compiler can vectorise
  // them. The entries after the last shape have no weight.
  using PerShape = std::array<double, kMaxShapes>;
  static constexpr std::size_t kBlock = 8;

  // Shapes with equal requests for accelerators share one computation.
  struct DeviceDemand {
    std::uint32_t accelerators = 0;  // One bit for each requested resource.
    std::int32_t devices = 0;        // The number of devices that the shape uses.
    std::int32_t shares = 0;         // The shares that it takes of each device.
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
  PerShape shares_{};  // The frequency of each shape. They add up to 1.
  PerShape sizes_{};   // The capacity that one pod of each shape requests.
  // By each resource, free * copies_ + bias_ pods of a shape fit. If the shape does not request the
  // resource, the bias is so large that the resource never limits it.
  std::array<PerShape, ResourceScale::kMaxResources> copies_{};
  std::array<PerShape, ResourceScale::kMaxResources> bias_{};
  std::vector<DeviceDemand> demands_;
  std::array<std::uint8_t, kMaxShapes> demand_of_{};
};

}  // namespace stowage::placement
