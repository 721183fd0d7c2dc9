#include "placement/packing/fragmentation.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <map>
#include <numeric>

namespace stowage::placement {
namespace {

// The most frequent shapes that make up this share of the pods count, as in FGD.
constexpr double kTypicalShare = 0.95;
constexpr double kMaxCopies = 1'000'000;
// Without this factor, rounding could turn an exact fit of 3 copies into 2.999.
constexpr double kRounding = 1 + 1e-9;
// This exceeds every realistic request, and still fits into 32 bits.
constexpr double kMaxShares = 1e9;

}  // namespace

void Fragmentation::renew(std::span<const TypicalPod> pods) {
  device_resource_ =
      devices_ == nullptr ? ResourceScale::kMaxResources : scale_.positionOf(devices_->resource());
  if (hasDevices()) valueDevices(pods);
  double covered = 0;
  shapes_ = 0;
  while (shapes_ < std::min(pods.size(), kMaxShapes) && covered < kTypicalShare)
    covered += pods[shapes_++].share;
  shares_.fill(0);
  demands_.clear();
  for (std::size_t s = 0; s < shapes_; ++s) {
    const ResourceScale::Amounts pod = scale_.requested(pods[s].amounts);
    shares_[s] = pods[s].share / covered;
    sizes_[s] = scale_.capacity(pod, kPlain);
    for (std::size_t r = 0; r < pod.size(); ++r) {
      copies_[r][s] = pod[r] > 0 ? kRounding / pod[r] : 0;
      bias_[r][s] = pod[r] > 0 ? 0 : kMaxCopies;
    }
    const DeviceDemand demand = demandOf(pod);
    const auto known = std::ranges::find(demands_, demand);
    demand_of_[s] = static_cast<std::uint8_t>(known - demands_.begin());
    if (known == demands_.end()) demands_.push_back(demand);
  }
}

Fragmentation::DeviceDemand Fragmentation::demandOf(const ResourceScale::Amounts& pod) const {
  DeviceDemand demand;
  for (std::size_t r = 0; r < scale_.resources().size(); ++r) {
    if (scale_.resources()[r].accelerator && pod[r] > 0) demand.accelerators |= 1U << r;
  }
  if (hasDevices() && pod[device_resource_] > 0) {
    const auto amount = static_cast<std::int32_t>(std::min(pod[device_resource_], kMaxShares));
    demand.devices = std::max(static_cast<std::int32_t>(devices_->wholeDevices(amount)), 1);
    demand.shares = std::min(amount, devices_->shares());
  }
  return demand;
}

void Fragmentation::valueDevices(std::span<const TypicalPod> pods) {
  // DeviceValue needs integers, so shares of all pods are scaled by this.
  constexpr double kPods = 1 << 16;
  std::map<std::int32_t, double> devices;  // The key is the requested number of shares.
  for (const TypicalPod& pod : pods) {
    const DeviceDemand demand = demandOf(scale_.requested(pod.amounts));
    if (demand.devices > 0) devices[demand.shares] += kPods * pod.share * demand.devices;
  }
  std::vector<DeviceValue::Demand> sizes;
  sizes.reserve(devices.size());
  for (const auto& [shares, count] : devices)
    sizes.push_back({shares, static_cast<std::uint64_t>(std::ceil(count))});
  device_value_ = DeviceValue(devices_->shares(), std::move(sizes));
}

Fragmentation::Free Fragmentation::freeOn(NodeIndex node, NodeClass node_class,
                                          const ResourceScale::Amounts& amounts,
                                          std::uint64_t excluded_shapes) const {
  Free free;
  free.node_class = node_class;
  free.amounts = amounts;
  free.excluded_shapes = excluded_shapes;
  if (hasDevices()) {
    const std::span<const std::int32_t> devices = devices_->free(node);
    free.device_count = devices.size();
    std::ranges::copy(devices, free.devices.begin());
  }
  return free;
}

double Fragmentation::take(Free& free, const ResourceScale::Amounts& pod) const {
  free.amounts = scale_.without(free.amounts, pod);
  if (free.device_count == 0 || pod[device_resource_] <= 0) return 0;
  const auto amount = static_cast<std::int32_t>(std::min(pod[device_resource_], kMaxShares));
  const std::int32_t before = Devices::takeFrom(std::span(free.devices).first(free.device_count),
                                                devices_->shares(), amount);
  if (before == 0) return 0;  // The pod takes whole devices.
  const std::int64_t lost =
      device_value_.of(before) - device_value_.of(before - amount) - device_value_.of(amount);
  const double device =
      devices_->shares() * scale_.resources()[device_resource_].capacity[kAccelerated];
  return device * static_cast<double>(std::max<std::int64_t>(lost, 0)) / DeviceValue::kWhole;
}

// Counts how many copies of each shape fit, without looking at single devices.
void Fragmentation::countCopies(const Free& free, PerShape& copies) const {
  for (std::size_t first = 0; first < shapes_; first += kBlock) {
    std::array<double, kBlock> least;
    least.fill(kMaxCopies);
    for (std::size_t r = 0; r < scale_.resources().size(); ++r) {
      const double amount = free.amounts[r];
      const double* each = copies_[r].data() + first;
      const double* bias = bias_[r].data() + first;
      for (std::size_t i = 0; i < kBlock; ++i) {
        const double limit = amount * each[i] + bias[i];
        least[i] = limit < least[i] ? limit : least[i];
      }
    }
    std::ranges::copy(least, copies.begin() + static_cast<std::ptrdiff_t>(first));
  }
  for (std::uint64_t excluded_shapes = free.excluded_shapes; excluded_shapes != 0;
       excluded_shapes &= excluded_shapes - 1)
    copies[static_cast<std::size_t>(std::countr_zero(excluded_shapes))] = 0;
}

double Fragmentation::unusedByCopies(double capacity, const PerShape& copies) const {
  std::array<double, kBlock> sums{};
  for (std::size_t first = 0; first < shapes_; first += kBlock) {
    const double* fitting = copies.data() + first;
    const double* size = sizes_.data() + first;
    const double* share = shares_.data() + first;
    for (std::size_t i = 0; i < kBlock; ++i) {
      const double left = capacity - static_cast<std::int32_t>(fitting[i]) * size[i];
      sums[i] += share[i] * (left > 0 ? left : 0);
    }
  }
  return std::accumulate(sums.begin(), sums.end(), 0.0);
}

// Returns the free accelerator capacity that a shape cannot use. The shape must fit by its totals.
double Fragmentation::unusedBy(const DeviceDemand& demand, const Free& free,
                               double capacity) const {
  const std::vector<ResourceScale::Resource>& resources = scale_.resources();
  double unused = 0;
  for (std::size_t r = 0; r < resources.size(); ++r) {
    if ((demand.accelerators >> r & 1U) == 0)
      unused += free.amounts[r] * resources[r].capacity[kAccelerated];
  }
  if (demand.devices == 0) return unused;
  std::int32_t fitting = 0;
  std::int32_t too_small = 0;
  for (const std::int32_t shares : std::span(free.devices).first(free.device_count)) {
    const bool fits = shares >= demand.shares;
    fitting += fits ? 1 : 0;
    too_small += fits ? 0 : shares;
  }
  if (fitting < demand.devices) return capacity;
  return unused + too_small * resources[device_resource_].capacity[kAccelerated];
}

double Fragmentation::of(const Free& free) const {
  const double capacity = scale_.capacity(free.amounts, free.node_class);
  if (capacity <= 0) return 0;
  PerShape copies;
  countCopies(free, copies);
  if (free.node_class == kPlain) return unusedByCopies(capacity, copies);
  PerShape unused;
  for (std::size_t d = 0; d < demands_.size(); ++d)
    unused[d] = unusedBy(demands_[d], free, capacity);
  double sum = 0;
  for (std::size_t s = 0; s < shapes_; ++s)
    sum += shares_[s] * (copies[s] >= 1 ? unused[demand_of_[s]] : capacity);
  return sum;
}

}  // namespace stowage::placement
