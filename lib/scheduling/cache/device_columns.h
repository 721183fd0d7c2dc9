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

// With the name of a driver: its column, and its key in resourceWeights.
inline constexpr std::string_view kDeviceColumnPrefix = "devices.stowage.dev/";
inline bool isDeviceColumn(std::string_view name) { return name.starts_with(kDeviceColumnPrefix); }
Symbol deviceColumnOf(const Symbol& driver);

class DeviceColumns {
 public:
  struct Column {
    placement::Devices devices;  // knows the number of the column
    std::size_t nodes = 0;
    std::size_t sharing_nodes = 0;
  };

  // Both outlive it.
  DeviceColumns(placement::ClusterState& state, const DeviceState& devices)
      : state_(state), devices_(devices) {}

  // The node has come or gone, or its devices or its allocatable resources have changed.
  void read(placement::NodeIndex node);
  // Reads all nodes after a change that names none, such as a DeviceTaintRule. Cheap otherwise.
  void catchUp();

  // By driver.
  [[nodiscard]] const std::map<Symbol, std::shared_ptr<Column>>& all() const { return columns_; }
  [[nodiscard]] std::span<const dra::DriverUsage> usageOn(placement::NodeIndex node) const {
    return node < usage_.size() ? usage_[node] : std::span<const dra::DriverUsage>();
  }
  // Rises when a node gets other devices, but not with their use.
  [[nodiscard]] std::uint64_t offerChanges() const { return offer_changes_; }
  // One node for each set of devices that nodes have, the most common first.
  const std::vector<placement::NodeIndex>& sampleNodes();

 private:
  void replaceOffer(placement::NodeIndex node, std::span<const dra::DriverUsage> now);

  placement::ClusterState& state_;
  const DeviceState& devices_;
  std::map<Symbol, std::shared_ptr<Column>> columns_;
  std::vector<std::vector<dra::DriverUsage>> usage_;  // [slot]
  std::vector<placement::NodeIndex> samples_;         // empty: not computed
  std::uint64_t offer_changes_ = 0;
  std::uint64_t epoch_ = 0;
};

}  // namespace stowage::scheduling
