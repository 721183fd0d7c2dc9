#include "placement/devices.h"

#include <algorithm>

#include "base/check.h"

namespace stowage::placement {
namespace {

// Returns the first of the fullest devices on which the amount fits, or else kTightestDevice.
std::uint32_t tightest(std::span<const std::int32_t> devices, std::int64_t amount) {
  std::uint32_t found = kTightestDevice;
  for (std::uint32_t d = 0; d < devices.size(); ++d) {
    if (devices[d] < amount) continue;
    if (found == kTightestDevice || devices[d] < devices[found]) found = d;
  }
  return found;
}

}  // namespace

void Devices::setCount(NodeIndex node, std::size_t count) {
  if (free_.size() <= node) free_.resize(node + 1);
  free_[node].assign(std::min(count, kMaxOnNode), shares_);
}

void Devices::setFree(NodeIndex node, std::span<const std::int32_t> free) {
  setCount(node, free.size());
  std::ranges::copy(free.first(free_[node].size()), free_[node].begin());
}

bool Devices::fits(NodeIndex node, std::int64_t amount) const {
  if (amount <= 0) return true;
  const std::span<const std::int32_t> devices = free(node);
  const std::int64_t whole = wholeDevices(amount);
  if (whole == 0) return std::ranges::any_of(devices, [&](auto left) { return left >= amount; });
  return std::ranges::count(devices, shares_) >= whole;
}

std::int32_t Devices::takeFrom(std::span<std::int32_t> devices, std::int32_t shares,
                               std::int64_t amount) {
  if (amount <= 0) return 0;
  if (amount < shares) {
    const std::uint32_t device = tightest(devices, amount);
    if (device == kTightestDevice) return 0;
    const std::int32_t free = devices[device];
    devices[device] -= static_cast<std::int32_t>(amount);
    return free;
  }
  for (std::int32_t& free : devices) {
    if (amount <= 0) break;
    if (free != shares) continue;
    free = 0;
    amount -= shares;
  }
  return 0;
}

DeviceSet Devices::take(NodeIndex node, std::int64_t amount, std::uint32_t device) {
  if (amount <= 0) return 0;
  STOWAGE_CHECK(fits(node, amount), "a request does not fit on the devices of its node");
  std::vector<std::int32_t>& devices = free_[node];
  if (wholeDevices(amount) == 0) {
    if (device >= devices.size() || devices[device] < amount) device = tightest(devices, amount);
    devices[device] -= static_cast<std::int32_t>(amount);
    return DeviceSet{1} << device;
  }
  const std::vector<std::int32_t> before = devices;
  takeFrom(devices, shares_, amount);
  DeviceSet taken = 0;
  for (std::size_t d = 0; d < devices.size(); ++d) {
    if (devices[d] != before[d]) taken |= DeviceSet{1} << d;
  }
  return taken;
}

void Devices::giveBack(NodeIndex node, std::int64_t amount, DeviceSet taken) {
  if (taken == 0) return;
  const bool whole = wholeDevices(amount) > 0;
  for (std::size_t d = 0; d < free_[node].size(); ++d) {
    if ((taken >> d & 1U) == 0) continue;
    free_[node][d] += whole ? shares_ : static_cast<std::int32_t>(amount);
    STOWAGE_CHECK(free_[node][d] <= shares_, "more of a device is given back than was taken");
  }
}

}  // namespace stowage::placement
