// DeviceColumns: the devices of each DRA driver as a column of placement::ClusterState, in the
// units of dra/usage.h. Claims may be shared or outlive their pods, so the amounts come from the
// inventory. No filter reads these columns. Single-threaded; a part of ClusterCache.
#pragma once

#include <map>
#include <memory>
#include <string_view>
#include <vector>

#include "dra/usage.h"
#include "kubeapi/resources.h"
#include "placement/devices.h"
#include "scheduling/devices/device_state.h"

namespace stowage::scheduling {

// This prefix plus a driver's name gives the name of its column and its key in resourceWeights.
inline constexpr std::string_view kDeviceColumnPrefix = "devices.stowage.dev/";
inline bool isDeviceColumn(std::string_view name) { return name.starts_with(kDeviceColumnPrefix); }
Symbol deviceColumnOf(const Symbol& driver);

class DeviceColumns {
 public:
  struct Column {
    placement::Devices devices;  // Its resource() is the column's ID.
    std::size_t nodes = 0;
    std::size_t sharing_nodes = 0;
  };

  // Both arguments must outlive this object.
  DeviceColumns(placement::ClusterState& state, const DeviceState& devices)
      : state_(state), devices_(devices) {}

  // Refreshes the node's amounts. Call it when the node is added or removed, or its devices or
  // allocatable resources change.
  void read(placement::NodeIndex node);
  // Refreshes all nodes after a cluster-wide change, such as a DeviceTaintRule. It is cheap if
  // there was none.
  void catchUp();

  // Returns the columns by driver name.
  [[nodiscard]] const std::map<Symbol, std::shared_ptr<Column>>& all() const { return columns_; }
  [[nodiscard]] std::span<const dra::DriverUsage> usageOn(placement::NodeIndex node) const {
    return node < usage_.size() ? usage_[node] : std::span<const dra::DriverUsage>();
  }
  // Increases when a node's set of devices changes, but not when devices are allocated or released.
  [[nodiscard]] std::uint64_t offerChanges() const { return offer_changes_; }
  // Returns one node for each distinct set of devices, the most common set first.
  const std::vector<placement::NodeIndex>& sampleNodes();

 private:
  void replaceOffer(placement::NodeIndex node, std::span<const dra::DriverUsage> now);

  placement::ClusterState& state_;
  const DeviceState& devices_;
  std::map<Symbol, std::shared_ptr<Column>> columns_;
  std::vector<std::vector<dra::DriverUsage>> usage_;  // Indexed by NodeIndex.
  std::vector<placement::NodeIndex> samples_;         // empty: not computed
  std::uint64_t offer_changes_ = 0;
  std::uint64_t epoch_ = 0;
};

}  // namespace stowage::scheduling
