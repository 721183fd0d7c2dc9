#include "scheduling/cache/device_columns.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "scheduling/hashing.h"

namespace stowage::scheduling {
namespace {

// Limits the columns that one node can create by publishing ResourceSlices, because each column
// costs memory for every node.
constexpr std::size_t kMaxDriversOfNode = 16;

std::size_t hashOfOffer(std::span<const dra::DriverUsage> usage) {
  HashBuilder hash;
  for (const dra::DriverUsage& each : usage) {
    hash.add(each.driver);
    hash.add(static_cast<std::uint64_t>(each.total));
    hash.add(each.model);
    hash.add(static_cast<std::uint64_t>(each.shared));
  }
  return hash.value();
}

}  // namespace

Symbol deviceColumnOf(const Symbol& driver) {
  return std::string(kDeviceColumnPrefix) + driver.str();
}

void DeviceColumns::read(placement::NodeIndex node) {
  std::vector<dra::DriverUsage> now;
  if (state_.present(node)) now = dra::usageOn(devices_.inventory(), state_.nodeName(node));
  if (now.empty() && usageOn(node).empty()) return;
  now.resize(std::min(now.size(), kMaxDriversOfNode));
  if (hashOfOffer(now) != hashOfOffer(usageOn(node))) replaceOffer(node, now);
  for (const dra::DriverUsage& each : now) {
    placement::Devices& devices = columns_.at(each.driver)->devices;
    devices.setFree(node, each.free);
    const auto free = std::accumulate(each.free.begin(), each.free.end(), std::int64_t{0});
    state_.setUsage(devices.resource(), node, each.total, each.total - free);
  }
  usage_.resize(state_.slots());
  usage_[node] = std::move(now);
}

void DeviceColumns::replaceOffer(placement::NodeIndex node, std::span<const dra::DriverUsage> now) {
  ++offer_changes_;
  samples_.clear();
  for (const dra::DriverUsage& each : now) {
    std::shared_ptr<Column>& column = columns_[each.driver];
    if (column == nullptr) {
      column = std::make_shared<Column>(
          Column{{state_.acquireResource(deviceColumnOf(each.driver)), dra::kWholeDevice}});
    }
    ++column->nodes;
    column->sharing_nodes += each.shared ? 1 : 0;
  }
  for (const dra::DriverUsage& each : usageOn(node)) {
    Column& column = *columns_.at(each.driver);
    column.devices.setFree(node, {});
    state_.setUsage(column.devices.resource(), node, 0, 0);
    column.sharing_nodes -= each.shared ? 1 : 0;
    if (--column.nodes > 0) continue;
    state_.releaseResource(column.devices.resource());
    columns_.erase(each.driver);
  }
}

void DeviceColumns::catchUp() {
  if (std::exchange(epoch_, devices_.epoch()) == devices_.epoch()) return;
  for (placement::NodeIndex node = 0; node < state_.slots(); ++node) {
    if (state_.present(node) &&
        !std::ranges::equal(usageOn(node),
                            dra::usageOn(devices_.inventory(), state_.nodeName(node))))
      read(node);
  }
}

const std::vector<placement::NodeIndex>& DeviceColumns::sampleNodes() {
  if (!samples_.empty()) return samples_;
  std::map<std::size_t, std::size_t> alike;
  for (placement::NodeIndex node = 0; node < usage_.size(); ++node) {
    if (!usage_[node].empty() && ++alike[hashOfOffer(usage_[node])] == 1) samples_.push_back(node);
  }
  std::ranges::stable_sort(samples_, std::greater(), [&](placement::NodeIndex node) {
    return alike[hashOfOffer(usage_[node])];
  });
  return samples_;
}

}  // namespace stowage::scheduling
