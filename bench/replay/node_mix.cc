#include "replay/node_mix.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <utility>

#include "base/rng.h"
#include "replay/dlrm.h"

namespace stowage::replay {

void addNodes(Workload& workload, const std::vector<Workload::Amounts>& types, double supply) {
  const std::size_t resources = workload.resources.size();
  std::vector<double> one_of_each(resources);
  for (const Workload::Amounts& type : types) {
    for (std::size_t r = 0; r < resources; ++r) one_of_each[r] += static_cast<double>(type[r]);
  }
  Workload::Amounts running(resources);
  double most = 1;
  for (const Workload::Event& event : workload.events) {
    const Workload::Amounts& asked = workload.shapes[workload.pods[event.pod].shape].amounts;
    for (std::size_t r = 0; r < resources; ++r) {
      running[r] += event.departure ? -asked[r] : asked[r];
      if (one_of_each[r] > 0)
        most = std::max(most, static_cast<double>(running[r]) / one_of_each[r]);
    }
  }
  const auto turns = static_cast<std::size_t>(std::ceil(supply * most)) + 1;
  for (std::size_t turn = 0; turn < turns; ++turn) {
    for (const Workload::Amounts& type : types) workload.nodes.push_back({type, 0});
  }
}

Workload withCpuAndMemoryOnly(const Workload& workload, std::int64_t divisor) {
  Workload plain = workload;
  plain.resources.resize(2);
  plain.weights.resize(2);
  plain.shapes.clear();
  for (Workload::Pod& pod : plain.pods) {
    const Workload::Amounts& all = workload.shapes[pod.shape].amounts;
    const Workload::Amounts amounts = {all[0] / divisor, all[1] / divisor};
    const auto known = std::ranges::find(plain.shapes, amounts, &Workload::Shape::amounts);
    pod.shape = static_cast<std::uint32_t>(known - plain.shapes.begin());
    if (known == plain.shapes.end()) plain.shapes.push_back({.amounts = amounts, .kinds = {}});
  }
  return plain;
}

Workload drawRun(Workload workload, const std::vector<Workload::Amounts>& types, double supply,
                 std::uint64_t seed) {
  constexpr double kLeftOut = 0.05;
  base::Rng rng(seed);
  std::vector<bool> is_kept;
  for (const Workload::Pod& pod : workload.pods) {
    const bool fits = std::ranges::any_of(types, [&](const Workload::Amounts& type) {
      return std::ranges::equal(workload.shapes[pod.shape].amounts, type, std::less_equal());
    });
    is_kept.push_back(rng.uniform() >= kLeftOut && fits);
  }
  std::erase_if(workload.events, [&](const Workload::Event& event) { return !is_kept[event.pod]; });
  addNodes(workload, types, supply);
  for (std::size_t i = workload.nodes.size(); i > 1; --i)
    std::swap(workload.nodes[i - 1], workload.nodes[rng.below(i)]);
  return withShuffledStart(std::move(workload), seed);
}

}  // namespace stowage::replay
