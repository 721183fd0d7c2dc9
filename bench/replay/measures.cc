#include "replay/measures.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>
#include <vector>

#include "placement/packing/device_value.h"
#include "replay/replay.h"

namespace stowage::replay {
namespace {

Workload::Amounts capacityOf(const Workload& workload) {
  Workload::Amounts sums(workload.resources.size());
  for (const Workload::Node& node : workload.nodes) {
    for (std::size_t r = 0; r < sums.size(); ++r) sums[r] += node.amounts[r];
  }
  return sums;
}

double ratio(std::int64_t part, std::int64_t whole) {
  return whole == 0 ? 0 : static_cast<double>(part) / static_cast<double>(whole);
}

// Nodes of the mean size that the allocated amounts would fill.
double leastNodes(const Workload& workload, const Workload::Amounts& capacity,
                  const Workload::Amounts& allocated) {
  double most = 0;
  for (std::size_t r = 0; r < capacity.size(); ++r) {
    most = std::max(most, ratio(allocated[r], capacity[r]));
  }
  return std::ceil(most * static_cast<double>(workload.nodes.size()) - 1e-9);
}

// Fewest devices that hold the GPUs of all pods.
double leastDevices(const Workload& workload) {
  std::map<std::int32_t, std::uint64_t> demand;
  for (const Workload::Pod& pod : workload.pods) {
    const std::int64_t gpu = workload.shapes[pod.shape].amounts[workload.devices];
    const bool share = gpu < kDeviceShares;
    demand[static_cast<std::int32_t>(share ? gpu : kDeviceShares)] +=
        share ? 1 : static_cast<std::uint64_t>(gpu / kDeviceShares);
  }
  std::vector<placement::DeviceValue::Demand> sizes;
  for (const auto& [shares, devices] : demand) sizes.push_back({shares, devices});
  const placement::DeviceValue value(kDeviceShares, sizes);
  double devices = 0;
  for (const auto& [shares, count] : demand) {
    devices += static_cast<double>(count) * static_cast<double>(value.of(shares)) /
               static_cast<double>(placement::DeviceValue::kWhole);
  }
  return devices;
}

// The first nodes of the workload that have enough of everything.
std::size_t leastFirstNodes(const Workload& workload) {
  Workload::Amounts needed(workload.resources.size());
  for (const Workload::Pod& pod : workload.pods) {
    for (std::size_t r = 0; r < needed.size(); ++r) {
      needed[r] += workload.shapes[pod.shape].amounts[r];
    }
  }
  needed[workload.devices] =
      static_cast<std::int64_t>(std::floor(leastDevices(workload) * kDeviceShares));
  std::size_t nodes = 0;
  const auto missing = [&] {
    return std::ranges::any_of(needed, [](std::int64_t amount) { return amount > 0; });
  };
  while (nodes < workload.nodes.size() && missing()) {
    for (std::size_t r = 0; r < needed.size(); ++r) needed[r] -= workload.nodes[nodes].amounts[r];
    ++nodes;
  }
  return nodes;
}

}  // namespace

Filling fill(const Workload& workload, std::size_t resource, const PolicyEntry& policy,
             std::uint64_t seed) {
  const Workload::Amounts whole = capacityOf(workload);
  const std::int64_t capacity = whole[resource];
  Filling filling;
  std::array<double, kArrivedPercents.size()> samples{};
  std::size_t loads = 0;
  replay(workload, policy, seed,
         [&](const Workload::Event&, const Progress& progress, const Cluster&) {
           const double arrived = 100 * ratio(progress.arrived[resource], capacity);
           const auto rounded = static_cast<int>(std::lround(arrived));
           const auto found = std::ranges::find(kArrivedPercents, rounded);
           if (found != kArrivedPercents.end()) {
             const auto i = static_cast<std::size_t>(found - kArrivedPercents.begin());
             filling.allocated[i] += 100 * ratio(progress.allocated[resource], capacity);
             samples[i] += 1;
           }
           while (loads < kLoadPercents.size() && arrived >= kLoadPercents[loads]) {
             filling.cost[loads] = 100 * progress.cost / workload.costOf(whole);
             filling.nodes[loads++] = progress.nodes;
           }
           ++filling.decisions;
           return true;
         });
  for (std::size_t i = 0; i < samples.size(); ++i) {
    if (samples[i] > 0) filling.allocated[i] /= samples[i];
  }
  return filling;
}

NodeUse useNodes(const Workload& workload, const PolicyEntry& policy, std::uint64_t seed,
                 double count_from) {
  const Workload::Amounts capacity = capacityOf(workload);
  const auto first =
      static_cast<std::size_t>(count_from * static_cast<double>(workload.events.size()));
  std::size_t seen = 0;
  double sum = 0;
  double node_time = 0;
  double least_time = 0;
  double now = 0;
  double nodes = 0;
  double least = 0;
  const Progress end =
      replay(workload, policy, seed,
             [&](const Workload::Event& event, const Progress& progress, const Cluster&) {
               node_time += (event.time - now) * nodes;
               least_time += (event.time - now) * least;
               now = event.time;
               nodes = progress.nodes;
               least = leastNodes(workload, capacity, progress.allocated);
               if (seen++ >= first) sum += progress.nodes;
               return true;
             });
  const auto counted = static_cast<double>(std::max<std::size_t>(seen - std::min(first, seen), 1));
  return {.mean_nodes = sum / counted,
          .bound_ratio = least_time > 0 ? node_time / least_time : 0,
          .placed = end.placed,
          .failed = end.failed};
}

Bill billOf(const Workload& workload, const PolicyEntry& policy, std::uint64_t seed,
            TimeRange range) {
  const double duration = workload.events.empty() ? 0 : workload.events.back().time;
  const double from = range.from * duration;
  const double to = range.to * duration;
  if (to <= from) return {};
  Bill mean;
  Bill current;
  double since = from;
  const auto count = [&](const Workload::Event& event, const Progress& progress, const Cluster&) {
    const double now = std::clamp(event.time, from, to);
    const double share = (now - std::exchange(since, now)) / (to - from);
    mean.cost += share * current.cost;
    mean.requested += share * current.requested;
    current = {.cost = progress.cost, .requested = workload.costOf(progress.allocated)};
    return event.time < to;
  };
  mean.failed = replay(workload, policy, seed, count).failed;
  return mean;
}

std::optional<double> compaction(const OpenbTrace& trace, const PolicyEntry& policy,
                                 std::uint64_t seed) {
  constexpr double kLoad = 60;
  constexpr double kMostFailed = 0.002;
  const Workload whole = drawOpenb(trace, kLoad, seed);
  const auto allowed =
      static_cast<std::uint32_t>(kMostFailed * static_cast<double>(whole.pods.size()));
  const auto fits = [&](std::size_t nodes) {
    Workload smaller = whole;
    smaller.nodes.resize(nodes);
    const Progress end = replay(smaller, policy, seed,
                                [&](const Workload::Event&, const Progress& p, const Cluster&) {
                                  return p.failed <= allowed;
                                });
    return end.failed <= allowed;
  };
  const std::size_t bound = std::max<std::size_t>(leastFirstNodes(whole), 1);
  std::size_t low = bound - 1;  // too few
  std::size_t step = std::max<std::size_t>(bound / 50, 1);
  while (low < whole.nodes.size() && !fits(std::min(low + step, whole.nodes.size()))) {
    low += step;
    step *= 2;
  }
  if (low >= whole.nodes.size()) return std::nullopt;
  std::size_t high = std::min(low + step, whole.nodes.size());
  while (high - low > 1) {
    const std::size_t middle = (low + high) / 2;
    (fits(middle) ? high : low) = middle;
  }
  return ratio(static_cast<std::int64_t>(high), static_cast<std::int64_t>(bound));
}

}  // namespace stowage::replay
