#include "replay/policies/fgd.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <tuple>
#include <utility>

namespace stowage::replay {
namespace {

// Shapes that make up this share of the pods are typical.
constexpr double kTypical = 0.95;

// Free shares on devices that are too small for one pod; all of them if it does not fit.
double unusable(const std::vector<std::int32_t>& devices, std::int64_t asked) {
  const std::int64_t least = std::min(asked, kDeviceShares);
  const std::int64_t needed = std::max<std::int64_t>(asked / kDeviceShares, 1);
  std::int64_t all = 0;
  std::int64_t too_small = 0;
  std::int64_t usable = 0;
  for (const std::int32_t free : devices) {
    all += free;
    if (free < least) {
      too_small += free;
    } else {
      ++usable;
    }
  }
  return static_cast<double>(usable >= needed ? too_small : all);
}

}  // namespace

Fgd::Fgd(Cluster& cluster) : cluster_(cluster) {
  const Workload& workload = cluster.workload();
  if (workload.devices == kNoResource) return;
  using Key = std::tuple<std::int64_t, std::int64_t, std::vector<Workload::Kind>>;
  std::map<Key, double> counts;
  for (const Workload::Pod& pod : workload.pods) {
    const Workload::Shape& shape = workload.shapes[pod.shape];
    counts[{shape.amounts[0], shape.amounts[workload.devices], shape.kinds}] += 1;
  }
  std::vector<std::pair<Key, double>> popular(counts.begin(), counts.end());
  std::ranges::stable_sort(popular, std::greater<>(), &std::pair<Key, double>::second);
  const auto all = static_cast<double>(workload.pods.size());
  double taken = 0;
  for (const auto& [key, count] : popular) {
    if (taken >= kTypical * all) break;
    taken += count;
    targets_.push_back({std::get<0>(key), std::get<1>(key), std::get<2>(key), count});
  }
  for (Target& target : targets_) target.probability /= taken;
}

Fgd::Node Fgd::nodeAt(NodeIndex node) const {
  Node view{.cpu = cluster_.state().free(placement::kCpu, node),
            .kind = cluster_.workload().nodes[node].kind,
            .devices = {}};
  if (cluster_.devices() != nullptr) {
    const auto free = cluster_.devices()->free(node);
    view.devices.assign(free.begin(), free.end());
  }
  return view;
}

double Fgd::fragmentation(const Node& node) const {
  double all = 0;
  for (const std::int32_t free : node.devices) all += free;
  double sum = 0;
  for (const Target& target : targets_) {
    const bool runs = target.gpu > 0 && target.cpu <= node.cpu &&
                      (target.kinds.empty() || std::ranges::binary_search(target.kinds, node.kind));
    sum += target.probability * (runs ? unusable(node.devices, target.gpu) : all);
  }
  return sum;
}

Fgd::Placement Fgd::best(std::uint32_t shape, NodeIndex node) const {
  const Workload& workload = cluster_.workload();
  if (workload.devices == kNoResource) return {};
  const Workload::Amounts& asked = workload.shapes[shape].amounts;
  const std::int64_t gpu = asked[workload.devices];
  const Node before = nodeAt(node);
  const double fragmented = fragmentation(before);
  const auto scoreOf = [&](const Node& after) {
    const double change = (fragmented - fragmentation(after)) / kDeviceShares;
    return static_cast<std::int64_t>(100 / (1 + std::exp(-change)));
  };
  Node after = before;
  after.cpu -= asked[0];
  if (gpu == 0 || gpu >= kDeviceShares) {
    placement::Devices::takeFrom(after.devices, kDeviceShares, gpu);
    return {scoreOf(after), placement::kTightestDevice};
  }
  Placement found{-1, placement::kTightestDevice};
  for (std::uint32_t d = 0; d < after.devices.size(); ++d) {
    if (before.devices[d] < gpu) continue;
    after.devices[d] -= static_cast<std::int32_t>(gpu);
    const std::int64_t score = scoreOf(after);
    if (score > found.score) found = {score, d};
    after.devices[d] = before.devices[d];
  }
  return found;
}

std::int64_t Fgd::score(std::uint32_t shape, NodeIndex node) { return best(shape, node).score; }

std::uint32_t Fgd::device(std::uint32_t shape, NodeIndex node) { return best(shape, node).device; }

}  // namespace stowage::replay
