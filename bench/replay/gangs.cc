#include "replay/gangs.h"

#include <array>
#include <memory>
#include <utility>

#include "base/rng.h"

namespace stowage::replay {
namespace {

// Each entry is equally likely.
constexpr std::array<std::uint32_t, 20> kGangSizes = {1, 1, 1, 1, 1, 1, 1, 1, 1, 1,
                                                      2, 2, 2, 2, 4, 4, 4, 8, 8, 16};

std::int64_t gpusOfNodes(const Workload& workload) {
  std::int64_t gpus = 0;
  for (const Workload::Node& node : workload.nodes) gpus += node.amounts[kOpenbGpu];
  return gpus;
}

bool placeGang(Cluster& cluster, Policy& policy, std::uint32_t first, std::uint32_t size) {
  std::vector<std::uint32_t> placed;
  for (std::uint32_t pod = first; pod < first + size; ++pod) {
    const Selection selected = policy.select(cluster.workload().pods[pod]);
    if (selected.node == placement::kNoNode) continue;
    cluster.place(pod, selected.node, selected.device);
    placed.push_back(pod);
  }
  if (placed.size() == size) return true;
  for (const std::uint32_t pod : placed) cluster.remove(pod);
  return false;
}

}  // namespace

Gangs drawGangs(const OpenbTrace& trace, std::uint64_t seed) {
  Gangs gangs{drawOpenb(trace, 100, seed), {}};
  Workload& workload = gangs.workload;
  workload.events.clear();
  base::Rng rng(~seed);  // not the numbers that have shuffled the pods
  std::int64_t left = gpusOfNodes(workload);
  for (const Workload::Pod& pod : std::exchange(workload.pods, {})) {
    const std::uint32_t size = gangs.sizes.emplace_back(kGangSizes[rng.below(kGangSizes.size())]);
    workload.pods.insert(workload.pods.end(), size, pod);
    left -= size * workload.shapes[pod.shape].amounts[kOpenbGpu];
    if (left <= 0) break;
  }
  return gangs;
}

Admission admit(const Gangs& gangs, const PolicyEntry& entry, std::uint64_t seed) {
  if (gangs.sizes.empty()) return {};
  const Workload& workload = gangs.workload;
  Cluster cluster(workload);
  const std::unique_ptr<Policy> policy = entry.make(cluster, seed);
  double admitted = 0;
  std::uint32_t first = 0;
  for (const std::uint32_t size : gangs.sizes) {
    if (placeGang(cluster, *policy, first, size)) ++admitted;
    first += size;
  }
  std::int64_t gpus = 0;
  for (std::uint32_t shape = 0; shape < workload.shapes.size(); ++shape)
    gpus += cluster.running(shape) * workload.shapes[shape].amounts[kOpenbGpu];
  return {.allocated = 100 * static_cast<double>(gpus) / static_cast<double>(gpusOfNodes(workload)),
          .admitted = 100 * admitted / static_cast<double>(gangs.sizes.size())};
}

}  // namespace stowage::replay
