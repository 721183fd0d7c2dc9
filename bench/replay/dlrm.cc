#include "replay/dlrm.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <tuple>
#include <utility>

#include "base/rng.h"
#include "replay/csv.h"
#include "replay/node_mix.h"

namespace stowage::replay {
namespace {

constexpr double kBytesPerGib = 1024.0 * 1024 * 1024;
// Units of cpu, memory, disk, RDMA and GPUs in a workload.
constexpr std::array<double, 5> kUnits = {1000, kBytesPerGib, kBytesPerGib, 1, 1};

Workload::Amounts amountsOf(const Csv& table, std::size_t row, std::size_t first) {
  Workload::Amounts amounts;
  for (std::size_t r = 0; r < kUnits.size(); ++r) {
    amounts.push_back(std::llround(table.number(row, first + r) * kUnits[r]));
  }
  return amounts;
}

}  // namespace

base::Result<Workload> readInstances(const std::string& file, const std::string& role) {
  const auto instances = Csv::read(
      file, {"role", "app_name", "creation_time", "deletion_time", "max_instance_per_node",
             "cpu_request", "memory_request", "disk_request", "rdma_request", "gpu_request"});
  if (!instances) return base::fail(instances.error());
  Workload workload;
  workload.resources = {"cpu", "memory", "ephemeral-storage", "rdma", "gpu"};
  workload.weights = {kMilliCoreWeight, kByteWeight, 0, 0, kGpuWeight};
  std::map<std::string, std::uint32_t> groups;
  std::map<std::tuple<std::uint32_t, Workload::Amounts, std::int64_t>, std::uint32_t> known;
  for (std::size_t row = 0; row < instances->rows(); ++row) {
    if (instances->text(row, 0) != role) continue;
    const bool ends = !instances->text(row, 3).empty();
    if (ends && instances->number(row, 3) <= instances->number(row, 2)) continue;  // never ran
    const auto group =
        groups.emplace(instances->text(row, 1), static_cast<std::uint32_t>(groups.size()))
            .first->second;
    const Workload::Amounts amounts = amountsOf(*instances, row, 5);
    const std::int64_t limit = std::max<std::int64_t>(instances->integer(row, 4), 0);
    // Without a limit, the services share their shapes and so their cached scores.
    const auto [found, added] = known.emplace(std::tuple(limit > 0 ? group : 0, amounts, limit),
                                              static_cast<std::uint32_t>(workload.shapes.size()));
    if (added) {
      workload.shapes.push_back({.amounts = amounts,
                                 .kinds = {},
                                 .limited_group = group,
                                 .most_on_node = static_cast<std::uint32_t>(limit)});
    }
    const auto pod = static_cast<std::uint32_t>(workload.pods.size());
    workload.pods.push_back({.shape = found->second, .key = group});
    workload.events.push_back({.time = instances->number(row, 2), .pod = pod});
    if (ends) {
      workload.events.push_back({.time = instances->number(row, 3), .departure = true, .pod = pod});
    }
  }
  // Departures of a moment come first: their room is free then.
  std::ranges::stable_sort(workload.events, [](const auto& a, const auto& b) {
    return std::pair(a.time, !a.departure) < std::pair(b.time, !b.departure);
  });
  return workload;
}

base::Result<Workload> readDlrm(const std::string& folder, const std::string& role) {
  const auto shapes = Csv::read(folder + "/node_shapes.csv",
                                {"role", "cpu", "memory_gib", "disk_gib", "rdma_pct", "gpu"});
  if (!shapes) return base::fail(shapes.error());
  Workload::Amounts node;
  for (std::size_t row = 0; row < shapes->rows(); ++row) {
    if (shapes->text(row, 0) == role) node = amountsOf(*shapes, row, 1);
  }
  if (node.empty()) {
    return base::fail(base::Code::kNotFound, folder + "/node_shapes.csv: no role " + role);
  }
  auto workload = readInstances(folder + "/disaggregated_DLRM_trace.csv", role);
  if (!workload) return workload;
  workload->name = "dlrm/" + role;
  addNodes(*workload, {node});
  return workload;
}

Workload withShuffledStart(Workload workload, std::uint64_t seed) {
  std::vector<Workload::Event>& events = workload.events;
  const auto later = std::ranges::find_if(
      events, [](const Workload::Event& event) { return event.time > 0 || event.departure; });
  base::Rng rng(seed);
  for (auto i = static_cast<std::size_t>(later - events.begin()); i > 1; --i) {
    std::swap(events[i - 1], events[rng.below(i)]);
  }
  return workload;
}

}  // namespace stowage::replay
