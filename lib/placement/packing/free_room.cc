// What a node's free resources are worth to the target workload.
#include <algorithm>
#include <bit>
#include <numeric>
#include <span>

#include "placement/packing/counted_requests.h"
#include "placement/packing/target_workload.h"

namespace stowage::placement {
namespace {

constexpr std::int64_t kFraction = std::int64_t{1} << 20;

}  // namespace

TargetWorkload::Free TargetWorkload::emptyNode(NodeIndex node) const {
  Free empty;
  empty.node = node;
  empty.group = groupOf(node);
  empty.pods = state_.allocatable(kPods, node);
  for (std::size_t r = 0; r < resources_.size(); ++r) {
    empty.amounts[r] = state_.allocatable(resources_[r].resource, node);
  }
  if (device_resource_ < kMaxResources) {
    empty.device_count = devices_->free(node).size();
    std::fill_n(empty.devices.begin(), empty.device_count, devices_->shares());
  }
  return empty;
}

TargetWorkload::Kind TargetWorkload::kindOf(NodeIndex node) const {
  const Free empty = emptyNode(node);
  return {.amounts = empty.amounts,
          .cpu = state_.allocatable(kCpu, node),
          .memory = state_.allocatable(kMemory, node),
          .pods = empty.pods,
          .device_count = empty.device_count,
          .refusing = node < refusing_.size() ? refusing_[node] : 0,
          .spare = isSpare(node)};
}

TargetWorkload::Free TargetWorkload::freeOn(NodeIndex node) const {
  Free free;
  free.node = node;
  free.group = groupOf(node);
  free.pods = state_.free(kPods, node);
  for (std::size_t r = 0; r < resources_.size(); ++r) {
    free.amounts[r] = std::max<std::int64_t>(countedFree(state_, resources_[r].resource, node), 0);
  }
  if (device_resource_ < kMaxResources) {
    const std::span<const std::int32_t> devices = devices_->free(node);
    free.device_count = devices.size();
    std::ranges::copy(devices, free.devices.begin());
  }
  return free;
}

std::uint32_t TargetWorkload::take(Free& free, const Requests& requests,
                                   std::int64_t& wasted) const {
  std::uint32_t asked = 0;
  wasted = 0;
  const auto takeOne = [&](ResourceId resource, std::int64_t value) {
    const std::size_t r = resource < resource_of_.size() ? resource_of_[resource] : kMaxResources;
    if (r >= kMaxResources || value <= 0) return;
    free.amounts[r] = std::max<std::int64_t>(free.amounts[r] - value, 0);
    asked |= 1U << r;
    if (r != device_resource_) return;
    const std::span<std::int32_t> devices(free.devices.data(), free.device_count);
    const std::int32_t worth = Devices::takeFrom(devices, devices_->shares(), value);
    if (worth == 0) return;  // whole devices waste nothing
    const std::int64_t regret = device_value_.of(worth) -
                                device_value_.of(worth - static_cast<std::int32_t>(value)) -
                                device_value_.of(static_cast<std::int32_t>(value));
    wasted = roomIn(r, free.group, devices_->shares()) * std::max<std::int64_t>(regret, 0) /
             DeviceValue::kWhole;
  };
  for (const ResourceId resource : {kCpu, kMemory}) {
    takeOne(resource, countedFor(resource, requests));
  }
  for (const Amount& amount : requests.amounts) {
    if (amount.resource > kMemory) takeOne(amount.resource, amount.value);
  }
  --free.pods;
  return asked;
}

std::int64_t TargetWorkload::roomIn(std::size_t resource, std::size_t group,
                                    std::int64_t amount) const {
  const double room = static_cast<double>(amount) * resources_[resource].unit[group];
  return static_cast<std::int64_t>(std::min(room, kMostRoom));
}

std::int64_t TargetWorkload::roomOf(const Free& free) const {
  std::int64_t room = 0;
  for (std::size_t r = 0; r < resources_.size(); ++r) {
    room += roomIn(r, free.group, free.amounts[r]);
  }
  return room;
}

std::int64_t TargetWorkload::sizeOf(const Free& free) const {
  std::int64_t size = 0;
  for (std::size_t r = 0; r < resources_.size(); ++r) {
    size += roomIn(r, free.group, state_.allocatable(resources_[r].resource, free.node));
  }
  return size;
}

std::int64_t TargetWorkload::sizeFor(const Free& free, std::uint32_t asked) const {
  std::int64_t size = 0;
  for (std::size_t r = 0; r < resources_.size(); ++r) {
    if (resources_[r].lacking > 0 && (asked >> r & 1U) == 0) continue;
    size += roomIn(r, free.group, state_.allocatable(resources_[r].resource, free.node));
  }
  return size;
}

std::int64_t TargetWorkload::scarceRoom(const Free& free, std::uint32_t asked) const {
  std::int64_t scarce = 0;
  for (std::size_t r = 0; r < resources_.size(); ++r) {
    if (resources_[r].lacking == 0 || (asked >> r & 1U) != 0) continue;
    scarce += roomIn(r, free.group, free.amounts[r]) * resources_[r].lacking / 1000;
  }
  return scarce;
}

std::int64_t TargetWorkload::rankOf(NodeIndex node, std::int64_t most) const {
  const double share =
      static_cast<double>(state_.allocatable(kCpu, node)) / static_cast<double>(most_cpu_);
  return static_cast<std::int64_t>(std::min(share, 1.0) * static_cast<double>(most));
}

// How often each target fits, apart from devices.
void TargetWorkload::countCopies(const Free& free, PerTarget& copies) const {
  const auto pods = static_cast<double>(std::clamp<std::int64_t>(free.pods, 0, kMostCopies));
  for (std::size_t first = 0; first < targets_; first += kBlock) {
    std::array<double, kBlock> least;
    least.fill(pods);
    for (std::size_t r = 0; r < resources_.size(); ++r) {
      if (r == device_resource_) continue;
      const auto amount = static_cast<double>(free.amounts[r]);
      const double* each = copies_[r].data() + first;
      const double* bias = bias_[r].data() + first;
      for (std::size_t i = 0; i < kBlock; ++i) {
        const double limit = amount * each[i] + bias[i];
        least[i] = limit < least[i] ? limit : least[i];
      }
    }
    std::ranges::copy(least, copies.begin() + static_cast<std::ptrdiff_t>(first));
  }
  std::uint64_t refusing = free.node < refusing_.size() ? refusing_[free.node] : 0;
  for (; refusing != 0; refusing &= refusing - 1) {
    copies[static_cast<std::size_t>(std::countr_zero(refusing))] = 0;
  }
}

TargetWorkload::FreeDevices::FreeDevices(const Free& free, const Devices* devices) {
  for (const std::int32_t shares : std::span(free.devices).first(free.device_count)) {
    if (shares == devices->shares()) {
      ++whole;
    } else if (shares > 0) {
      parts[part_count++] = shares;
    }
  }
}

TargetWorkload::ClassRoom TargetWorkload::roomFor(const Class& kind, const Free& free,
                                                  const FreeDevices& devices) const {
  ClassRoom room{.copies = kNoLimit, .unused = 0};
  if (free.group == 1) {
    for (std::uint32_t left = special_ & ~kind.asked; left != 0; left &= left - 1) {
      const auto r = static_cast<std::size_t>(std::countr_zero(left));
      room.unused += roomIn(r, 1, free.amounts[r]);
    }
  }
  if (kind.devices == 0) return room;
  const auto parts = std::span(devices.parts).first(devices.part_count);
  std::int32_t copies = devices.whole;
  if (free.group == 0) {
    copies *= static_cast<std::int32_t>(devices_->shares() * kind.per_share);
    for (const std::int32_t part : parts)
      copies += static_cast<std::int32_t>(part * kind.per_share);
  } else {
    // Here it only matters whether it fits, and that parts of devices that are too small stay
    // unused.
    std::int32_t too_small = 0;
    for (const std::int32_t part : parts) {
      const bool fits = part >= kind.shares;
      copies += fits ? 1 : 0;
      too_small += fits ? 0 : part;
    }
    room.unused += roomIn(device_resource_, 1, too_small);
  }
  room.copies = kind.devices > 1 ? copies / kind.devices : copies;
  return room;
}

// What whole copies of a target leave over, on average.
double TargetWorkload::unusedByCopies(double room, const PerTarget& copies) const {
  std::array<double, kBlock> sums{};
  for (std::size_t first = 0; first < targets_; first += kBlock) {
    const double* fitting = copies.data() + first;
    const double* size = sizes_.data() + first;
    const double* weight = weights_.data() + first;
    for (std::size_t i = 0; i < kBlock; ++i) {
      const double left = room - static_cast<std::int32_t>(fitting[i]) * size[i];
      sums[i] += weight[i] * (left > 0 ? left : 0);
    }
  }
  return std::accumulate(sums.begin(), sums.end(), 0.0);
}

// All room where a target does not fit, else what its special resources leave unused.
double TargetWorkload::unusedWhereFitting(const Free& free, double room,
                                          const PerTarget& copies) const {
  const FreeDevices devices(free, devices_);
  PerTarget unused;
  for (std::size_t c = 0; c < classes_.size(); ++c) {
    const ClassRoom special = roomFor(classes_[c], free, devices);
    unused[c] = special.copies > 0 ? static_cast<double>(special.unused) : room;
  }
  double sum = 0;
  for (std::size_t t = 0; t < targets_; ++t) {
    sum += weights_[t] * (copies[t] >= 1 ? unused[class_of_[t]] : room);
  }
  return sum;
}

std::int64_t TargetWorkload::wasteOf(const Free& free) const {
  PerTarget copies;
  countCopies(free, copies);
  const auto room = static_cast<double>(roomOf(free));
  if (free.group == 1) {
    return static_cast<std::int64_t>(unusedWhereFitting(free, room, copies)) / kWhole;
  }
  if (device_resource_ < kMaxResources) {
    const FreeDevices devices(free, devices_);
    PerTarget on_devices;
    for (std::size_t c = 0; c < classes_.size(); ++c) {
      on_devices[c] = roomFor(classes_[c], free, devices).copies;
    }
    for (std::size_t t = 0; t < targets_; ++t) {
      copies[t] = std::min(copies[t], on_devices[class_of_[t]]);
    }
  }
  return static_cast<std::int64_t>(unusedByCopies(room, copies)) / kWhole;
}

std::int64_t TargetWorkload::imbalanceOf(const Free& free, std::int64_t size) const {
  std::int64_t count = 0;
  std::int64_t sum = 0;
  std::int64_t squares = 0;
  for (std::size_t r = 0; r < resources_.size(); ++r) {
    const std::int64_t whole = state_.allocatable(resources_[r].resource, free.node);
    if (whole == 0) continue;
    const double share = static_cast<double>(free.amounts[r]) / static_cast<double>(whole);
    const auto fraction = static_cast<std::int64_t>(std::min(share, 1.0) * kFraction);
    ++count;
    sum += fraction;
    squares += fraction * fraction;
  }
  if (count < 2) return 0;
  const std::int64_t variance = (squares - sum * sum / count) / count / kFraction;
  return size * variance / kFraction;
}

}  // namespace stowage::placement
