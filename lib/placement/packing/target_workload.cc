#include "placement/packing/target_workload.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <span>
#include <utility>

#include "placement/packing/counted_requests.h"
#include "placement/weighted_fractions.h"

namespace stowage::placement {
namespace {

constexpr double kMeanNode = 1000.0 * TargetWorkload::kUnit;
// Shapes that make up this share of the arrivals are the target, if they are not too many.
constexpr std::uint64_t kTailPercent = 95;
// How much more a target counts if the pods of its shape will need all places for it. Fewer
// arrivals do not tell how many there will be.
constexpr double kProtection = 16;
constexpr std::size_t kFewestArrivals = 64;
// On the expected number of such pods: a window has few of them, and other shapes need the same
// places.
constexpr double kMargin = 2;
// Different demands for labels that count; pods with others accept all nodes. Each is asked about
// every node.
constexpr std::size_t kMostSelectors = 16;
// Spare nodes among ten of one size. With more, Consolidate uses more nodes than the order of
// slots.
constexpr std::size_t kSparesInTen = 3;

}  // namespace

TargetWorkload::~TargetWorkload() { releaseResources(); }

void TargetWorkload::releaseResources() {
  for (const Resource& resource : resources_) state_.releaseResource(resource.resource);
  resources_.clear();
}

void TargetWorkload::renew(const std::vector<ArrivalMix::Class>& classes, std::size_t arrivals) {
  trackResources(classes);
  valueDevices(classes);
  takeTargets(classes, arrivals);
  rememberNodes(classes);
  // Places that stay free cost nodes in use, and mode Consolidate saves these.
  if (mode_ == PackingMode::kPack) {
    protectScarce(classes, arrivals);
  } else {
    findShortages(classes);
    chooseSpares();
  }
}

// The resources that most arrivals ask for, of those that the cluster has.
void TargetWorkload::trackResources(const std::vector<ArrivalMix::Class>& classes) {
  std::vector<std::uint64_t> asked(state_.resources(), 0);
  for (const ArrivalMix::Class& kind : classes) {
    for (const Amount& amount : kind.requests->amounts) asked[amount.resource] += kind.count;
  }
  std::vector<ResourceId> order;
  for (ResourceId resource = 0; resource < asked.size(); ++resource) {
    if (asked[resource] > 0 && resource != kPods) order.push_back(resource);
  }
  std::ranges::sort(order, [&](ResourceId a, ResourceId b) {
    return asked[a] != asked[b] ? asked[a] > asked[b] : a < b;
  });
  std::vector<Resource> tracked;
  for (const ResourceId resource : order) {
    if (tracked.size() == kMaxResources) break;
    bool offered = false;
    for (NodeIndex node = 0; node < state_.slots() && !offered; ++node) {
      offered = state_.allocatable(resource, node) > 0;
    }
    if (!offered) continue;
    tracked.push_back({.resource = resource, .special = resource >= kFirstScalar});
    state_.acquireResource(state_.resourceName(resource));
  }
  releaseResources();
  resources_ = std::move(tracked);
  if (mode_ == PackingMode::kPack) dropSurplus();
  resource_of_.assign(state_.resources(), static_cast<std::uint8_t>(kMaxResources));
  device_resource_ = kMaxResources;
  special_ = 0;
  for (std::size_t r = 0; r < resources_.size(); ++r) {
    if (resources_[r].special) special_ |= 1U << r;
    resource_of_[resources_[r].resource] = static_cast<std::uint8_t>(r);
    if (devices_ != nullptr && devices_->resource() == resources_[r].resource) device_resource_ = r;
  }
  measure(resources_);
}

// The mean node of each group has a thousand thousandths of room.
void TargetWorkload::measure(std::vector<Resource>& tracked) {
  std::array<std::size_t, 2> nodes{};
  std::array<std::array<double, kMaxResources>, 2> total{};
  std::array<std::size_t, kMaxResources> having{};
  most_cpu_ = 1;
  for (NodeIndex node = 0; node < state_.slots(); ++node) {
    if (!state_.present(node)) continue;
    const std::size_t group = groupOf(node);
    ++nodes[group];
    most_cpu_ = std::max(most_cpu_, state_.allocatable(kCpu, node));
    for (std::size_t r = 0; r < tracked.size(); ++r) {
      const std::int64_t amount = state_.allocatable(tracked[r].resource, node);
      total[group][r] += static_cast<double>(amount);
      if (amount > 0) ++having[r];
    }
  }
  for (std::size_t group = 0; group < 2; ++group) {
    const auto counts = [&](std::size_t r) {
      const bool wanted = mode_ == PackingMode::kConsolidate || tracked[r].special == (group == 1);
      return wanted && total[group][r] > 0;
    };
    std::size_t counted = 0;
    for (std::size_t r = 0; r < tracked.size(); ++r) counted += counts(r) ? 1 : 0;
    for (std::size_t r = 0; r < tracked.size(); ++r) {
      if (!counts(r)) continue;
      tracked[r].unit[group] = kMeanNode * static_cast<double>(nodes[group]) / total[group][r] /
                               static_cast<double>(counted);
    }
  }
  const std::size_t all = std::max<std::size_t>(state_.nodeCount(), 1);
  for (std::size_t r = 0; r < tracked.size(); ++r) {
    tracked[r].lacking = static_cast<std::int64_t>((all - having[r]) * 1000 / all);
  }
}

std::size_t TargetWorkload::groupOf(NodeIndex node) const {
  if (mode_ == PackingMode::kConsolidate) return 0;
  return std::ranges::any_of(resources_, [&](const Resource& resource) {
    return resource.special && state_.allocatable(resource.resource, node) > 0;
  });
}

// Sizes of the shares that arrivals ask for.
void TargetWorkload::valueDevices(const std::vector<ArrivalMix::Class>& classes) {
  if (device_resource_ == kMaxResources) return;
  std::map<std::int32_t, std::uint64_t> demand;
  for (const ArrivalMix::Class& kind : classes) {
    for (const Amount& amount : kind.requests->amounts) {
      if (amount.resource != devices_->resource()) continue;
      const std::int64_t whole = devices_->wholeDevices(amount.value);
      demand[whole > 0 ? devices_->shares() : static_cast<std::int32_t>(amount.value)] +=
          kind.count * static_cast<std::uint64_t>(std::clamp<std::int64_t>(whole, 1, 64));
    }
  }
  std::vector<DeviceValue::Demand> sizes;
  for (const auto& [shares, devices] : demand) sizes.push_back({shares, devices});
  device_value_ = DeviceValue(devices_->shares(), std::move(sizes));
}

void TargetWorkload::takeTargets(const std::vector<ArrivalMix::Class>& classes,
                                 std::size_t arrivals) {
  std::uint64_t taken = 0;
  std::size_t count = 0;
  while (count < std::min(classes.size(), kMaxTargets) && taken * 100 < arrivals * kTailPercent) {
    taken += classes[count++].count;
  }
  targets_ = count;
  sizes_.fill(0);
  weights_.fill(0);
  classes_.clear();
  for (std::size_t t = 0; t < count; ++t) {
    Amounts asked{};
    for (const Amount& amount : classes[t].requests->amounts) {
      const std::size_t r = resource_of_[amount.resource];
      if (r < kMaxResources) asked[r] = amount.value;
    }
    Class kind;
    for (std::size_t r = 0; r < resources_.size(); ++r) {
      const bool counts = asked[r] > 0 && r != device_resource_;
      copies_[r][t] = counts ? kRounding / static_cast<double>(asked[r]) : 0;
      bias_[r][t] = counts ? 0 : kNoLimit;
      sizes_[t] += static_cast<double>(roomIn(r, 0, asked[r]));
      if (resources_[r].special && asked[r] > 0) kind.asked |= 1U << r;
    }
    if (device_resource_ < kMaxResources && asked[device_resource_] > 0) {
      const std::int64_t amount = asked[device_resource_];
      kind.devices = static_cast<std::int32_t>(
          std::clamp<std::int64_t>(devices_->wholeDevices(amount), 1, Devices::kMostOnNode + 1));
      kind.shares = static_cast<std::int32_t>(std::min<std::int64_t>(amount, devices_->shares()));
      kind.per_share = kRounding / kind.shares;
    }
    const auto known = std::ranges::find(classes_, kind);
    class_of_[t] = static_cast<std::uint8_t>(known - classes_.begin());
    if (known == classes_.end()) classes_.push_back(kind);
    const auto weight = classes[t].count * kWhole / taken;  // a whole number on every machine
    weights_[t] = static_cast<double>(weight);
  }
}

// If large nodes always went first, small pods would be on all of them before a smaller one is
// opened, and a large pod would fit nowhere. Such pods are too rare to wait for one to arrive.
void TargetWorkload::chooseSpares() {
  std::map<std::int64_t, std::vector<NodeIndex>> by_cpu;
  for (NodeIndex node = 0; node < state_.slots(); ++node) {
    if (state_.present(node)) by_cpu[state_.allocatable(kCpu, node)].push_back(node);
  }
  spare_.assign(state_.slots(), false);
  for (const auto& [cpu, nodes] : by_cpu) {
    const std::size_t spares = nodes.size() / 10 * kSparesInTen;
    for (const NodeIndex node : std::span(nodes).last(spares)) spare_[node] = true;
  }
}

// A node that changes its labels, or comes later, counts by its slot until the next snapshot.
void TargetWorkload::rememberNodes(const std::vector<ArrivalMix::Class>& classes) {
  refusing_.assign(state_.slots(), 0);
  std::map<std::uint64_t, std::uint64_t> targets_of;  // nodes_key: targets, a bit each
  for (std::size_t t = 0; t < targets_; ++t) {
    if (classes[t].nodes != nullptr) targets_of[classes[t].nodes_key] |= std::uint64_t{1} << t;
  }
  std::size_t asked = 0;
  for (std::size_t t = 0; t < targets_ && asked < kMostSelectors; ++t) {
    if (classes[t].nodes == nullptr) continue;
    const std::uint64_t targets = std::exchange(targets_of[classes[t].nodes_key], 0);
    if (targets == 0) continue;
    ++asked;
    for (NodeIndex node = 0; node < state_.slots(); ++node) {
      if (state_.present(node) && !classes[t].nodes->accepts(node)) refusing_[node] |= targets;
    }
  }
}

// Some pods fit on few nodes: by their size, or by labels. The closer the expected number of such
// pods comes to the places that the empty cluster has for them, the more these places count.
// Where a pod fits on every node, there is nothing to keep free for it.
void TargetWorkload::protectScarce(const std::vector<ArrivalMix::Class>& classes,
                                   std::size_t arrivals) {
  if (arrivals < kFewestArrivals || state_.nodeCount() == 0) return;
  // Most clusters have few kinds of nodes.
  struct Alike {
    NodeIndex node = 0;
    std::int64_t count = 0;
  };
  std::map<Kind, Alike> kinds;
  for (NodeIndex node = 0; node < state_.slots(); ++node) {
    if (!state_.present(node)) continue;
    ++kinds.try_emplace(kindOf(node), Alike{node, 0}).first->second.count;
  }
  std::vector<double> places(targets_, 0);
  std::vector<std::int64_t> hosts(targets_, 0);
  Amounts whole{};
  for (const auto& [key, alike] : kinds) {
    const Free empty = emptyNode(alike.node);
    PerTarget copies;
    countCopies(empty, copies);
    const FreeDevices devices(empty, devices_);
    for (std::size_t t = 0; t < targets_; ++t) {
      const double on_devices = roomFor(classes_[class_of_[t]], empty, devices).copies;
      const auto here = static_cast<std::int64_t>(std::min(copies[t], on_devices));
      places[t] += static_cast<double>(here * alike.count);
      if (here > 0) hosts[t] += alike.count;
    }
    for (std::size_t r = 0; r < resources_.size(); ++r) {
      whole[r] = saturatedSum(whole[r], saturatedProduct(empty.amounts[r], alike.count));
    }
  }
  Amounts asked{};
  for (const ArrivalMix::Class& kind : classes) {
    for (const Amount& amount : kind.requests->amounts) {
      const std::size_t r = resource_of_[amount.resource];
      if (r == kMaxResources) continue;
      asked[r] = saturatedSum(asked[r], saturatedProduct(amount.value, kind.count));
    }
  }
  double windows = kNoLimit;  // of arrivals, until the cluster is full
  for (std::size_t r = 0; r < resources_.size(); ++r) {
    if (asked[r] == 0) continue;
    windows = std::min(windows, static_cast<double>(whole[r]) / static_cast<double>(asked[r]));
  }
  for (std::size_t t = 0; t < targets_; ++t) {
    const double expected = kMargin * windows * static_cast<double>(classes[t].count);
    const double taken = expected / std::max(places[t], 1.0);
    const double elsewhere =
        1 - static_cast<double>(hosts[t]) / static_cast<double>(state_.nodeCount());
    const double factor = 1 + kProtection * elsewhere * std::min(taken * taken * taken, 1.0);
    weights_[t] = std::round(weights_[t] * factor);
  }
}

}  // namespace stowage::placement
