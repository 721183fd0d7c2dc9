#include "planning/cost/utilization.h"

#include <algorithm>
#include <map>
#include <utility>

namespace stowage::planning {
namespace {

constexpr std::size_t kMaxOverRequested = 3;
// From this share on, a resource limits a pool regardless of any rule.
constexpr double kFullShare = 0.8;
// Below this share, pods that fit nowhere else are held by their rules rather than by their size.
constexpr double kTightShare = 0.5;

using ResourceSums = std::map<std::string, double>;

struct PoolSums {
  ResourceSums allocatable;
  ResourceSums requested;
  ResourceSums used;
  ResourceSums requested_by_measured;
  std::map<Cause, std::size_t> kept_nodes;

  double shareOf(ResourceSums& part, const std::string& resource) {
    return allocatable[resource] > 0 ? part[resource] / allocatable[resource] : 0;
  }
};

void addAmounts(const kubeapi::ResourceAmounts& amounts, ResourceSums& sums) {
  for (const auto& [name, amount] : amounts) sums[name.str()] += static_cast<double>(amount);
}

void addPodUsage(const snapshot::PodUsage& usage, snapshot::PodUsage& sum) {
  sum = {kubeapi::saturatingAdd(sum.milli_cpu, usage.milli_cpu),
         kubeapi::saturatingAdd(sum.memory, usage.memory)};
}

void findLimit(PoolSums& sums, PoolUtilization& row) {
  if (sums.kept_nodes.empty()) return;
  std::pair<double, std::string> fullest(row.used ? row.used->memory : 0, "memory");
  for (const auto& [name, amount] : sums.requested)
    fullest = std::max(fullest, {sums.shareOf(sums.requested, name), name});
  const Cause cause = std::ranges::max_element(sums.kept_nodes, {}, [](const auto& each) {
                        return each.second;
                      })->first;
  const double remaining =
      1 - static_cast<double>(row.pool.freed.nodes) / static_cast<double>(row.pool.all.nodes);
  const bool lacks_capacity = cause == Cause::kNoRoom || cause == Cause::kHeadroom;
  // A small pool is also full if its pods would not fit on one node fewer.
  const double full =
      std::clamp(1 - 1 / static_cast<double>(row.pool.all.nodes), 2.0 / 3, kFullShare);
  if (fullest.first > (lacks_capacity ? kTightShare * remaining : full)) {
    row.limiting_resource = fullest.second;
  } else {
    row.limiting_cause = cause;
  }
}

// Returns a share of the pool's cost. Lower requests allow either smaller nodes, which saves the
// price of the unused resources, or fewer nodes, whose number the fullest resource decides.
double unusedShareOf(PoolSums& sums, const scheduling::Prices& prices) {
  ResourceSums needed = sums.requested;
  double unused_price = 0;
  for (const char* name : {"cpu", "memory"}) {
    const double unused = sums.requested_by_measured[name] - sums.used[name];
    needed[name] -= unused;
    unused_price += prices.weightOf(name) * std::max(unused, 0.0);
  }
  double price = 0;
  double fullest_today = 0;
  double fullest_needed = 0;
  for (const auto& [name, amount] : sums.allocatable) {
    price += prices.weightOf(name) * amount;
    fullest_today = std::max(fullest_today, sums.shareOf(sums.requested, name));
    fullest_needed = std::max(fullest_needed, sums.shareOf(needed, name));
  }
  return std::min(std::max(price > 0 ? unused_price / price : 0, fullest_today - fullest_needed),
                  1.0);
}

std::vector<WorkloadUsage> mostOverRequested(const std::map<std::string, WorkloadUsage>& workloads,
                                             const scheduling::Prices& prices) {
  // Requests are meant to be somewhat above the usage, so a small margin does not count.
  const auto unused = [&](const char* resource, std::int64_t requested, std::int64_t used) {
    return used < requested - requested / 4
               ? prices.weightOf(resource) * static_cast<double>(requested - used)
               : 0;
  };
  const auto unused_cost = [&](const WorkloadUsage& each) {
    return unused("cpu", each.requested.milli_cpu, each.used.milli_cpu) +
           unused("memory", each.requested.memory, each.used.memory);
  };
  std::vector<WorkloadUsage> most;
  for (const auto& [name, usage] : workloads) {
    // A workload that needs far more memory than it requests is not oversized.
    const double lacking = unused("memory", usage.used.memory, usage.requested.memory);
    if (unused_cost(usage) > lacking) most.push_back({name, usage.requested, usage.used});
  }
  std::ranges::stable_sort(most, std::greater(), unused_cost);
  most.resize(std::min(most.size(), kMaxOverRequested));
  return most;
}

}  // namespace

Utilization utilizationOf(const SavingScope& scope, const Saving& saving,
                          std::span<const Blocker> kept) {
  const snapshot::Snapshot& snapshot = scope.snapshot();
  std::vector<Pool> pools = poolsOf(saving.nodes, saving.after);
  std::vector<PoolSums> sums(pools.size());
  std::unordered_map<Symbol, PoolSums*> by_node;
  for (std::size_t i = 0; i < pools.size(); ++i) {
    for (const std::size_t node : pools[i].nodes) {
      by_node[saving.nodes[node].name] = &sums[i];
      addAmounts(kubeapi::nodeAllocatable(*snapshot.objects.all<kubeapi::Node>()[node]),
                 sums[i].allocatable);
    }
  }
  for (const Blocker& blocker : kept) {
    if (PoolSums* pool = by_node[blocker.node]) ++pool->kept_nodes[blocker.cause];
  }
  const scheduling::Prices prices(scope.prices());
  Utilization utilization;
  std::map<std::string, WorkloadUsage> workloads;
  for (const kubeapi::PodPtr& pod : snapshot.objects.all<kubeapi::Pod>()) {
    PoolSums* pool = by_node[pod->spec.node_name];
    if (pool == nullptr || !snapshot::isActive(*pod)) continue;
    ++utilization.pods;
    ++pool->requested["pods"];
    addAmounts(kubeapi::podRequests(*pod, kubeapi::RequestSource::kSpecOrStatus, snapshot.features)
                   .amounts,
               pool->requested);
    const snapshot::PodUsage* used =
        snapshot.usage == nullptr ? nullptr : snapshot.usage->find(*pod);
    if (used == nullptr) continue;
    ++utilization.measured_pods;
    addAmounts({{"cpu", used->milli_cpu}, {"memory", used->memory}, {"pods", 1}}, pool->used);
    WorkloadUsage& workload = workloads[snapshot::workloadNameOf(*pod)];
    const snapshot::PodUsage requested = snapshot::requestsOf(*pod);
    addAmounts({{"cpu", requested.milli_cpu}, {"memory", requested.memory}},
               pool->requested_by_measured);
    addPodUsage(requested, workload.requested);
    addPodUsage(*used, workload.used);
  }
  for (std::size_t i = 0; i < pools.size(); ++i) {
    PoolSums& pool = sums[i];
    PoolUtilization& row = utilization.pools.emplace_back(PoolUtilization{std::move(pools[i])});
    row.requested = {pool.shareOf(pool.requested, "cpu"), pool.shareOf(pool.requested, "memory")};
    if (!pool.used.empty() && 2 * pool.used["pods"] >= pool.requested["pods"])
      row.used = {pool.shareOf(pool.used, "cpu"), pool.shareOf(pool.used, "memory")};
    row.pods = pool.shareOf(pool.requested, "pods");
    findLimit(pool, row);
    const double unused = unusedShareOf(pool, prices);
    utilization.unused_requests += {unused * row.pool.all.cost, unused * row.pool.all.list_price};
  }
  utilization.over_requested = mostOverRequested(workloads, prices);
  return utilization;
}

}  // namespace stowage::planning
