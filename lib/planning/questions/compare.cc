#include "planning/questions/compare.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <functional>
#include <span>
#include <thread>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "base/mutex.h"
#include "conventions/node_labels.h"
#include "planning/questions/consolidation.h"
#include "snapshot/pod_moves.h"

namespace stowage::planning {
namespace {

// Returns how many pods wait today.
std::size_t countPods(const SavingScope& scope, Comparison& comparison) {
  const snapshot::ClusterObjects& objects = scope.snapshot().objects;
  std::size_t waiting = 0;
  for (const auto& pod : objects.all<kubeapi::Pod>()) {
    if (!snapshot::isActive(*pod)) continue;
    if (pod->spec.node_name.empty()) ++waiting;
    if (!scope.stays(*pod)) {
      ++comparison.rescheduled;
      continue;
    }
    const std::string why = snapshot::mobilityOf(*pod) == snapshot::Mobility::kStays
                                ? ""
                                : snapshot::whyNotSimulated(*pod, objects);
    if (why.empty()) {
      ++comparison.stay;
    } else if (++comparison.not_simulated == 1) {
      comparison.example = kubeapi::objectKey(pod->meta) + ": " + why;
    }
  }
  return waiting;
}

OutageRisk riskAfter(std::span<const RemovalPlan::Step> steps,
                     const snapshot::ClusterObjects& objects) {
  const auto targets = targetsByUid(steps);
  std::vector<Placement> placements;
  for (const auto& pod : objects.all<kubeapi::Pod>()) {
    const auto target = targets.find(pod->meta.uid);
    if (snapshot::isActive(*pod))
      placements.emplace_back(pod.get(),
                              target != targets.end() ? target->second : pod->spec.node_name);
  }
  return outageRiskOf(placements, objects);
}

std::size_t zonesOfWorkers(const SavingScope& scope) {
  std::unordered_set<Symbol> zones;
  const auto& nodes = scope.snapshot().objects.all<kubeapi::Node>();
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (scope.today().nodes[i].isWorker()) zones.insert(conventions::zoneOf(*nodes[i]));
  }
  return zones.size();
}

// Calls `work` with each number below `count`, on up to `threads` threads. The caller is one.
void inParallel(std::size_t count, std::size_t threads,
                const std::function<void(std::size_t)>& work) {
  std::atomic<std::size_t> next = 0;
  const auto worker = [&] {
    for (std::size_t i = next++; i < count; i = next++) work(i);
  };
  std::vector<std::jthread> others;
  while (others.size() + 1 < std::min(threads, count)) others.emplace_back(worker);
  worker();
}

// Null stands for the configured profile.
void rescheduleAll(const SavingScope& scope, std::span<const simulation::Policy* const> policies,
                   std::span<Occupation> rows, std::size_t pods, const snapshot::Progress& progress,
                   std::size_t threads) {
  const Arrivals arrivals = arrivalsOf(scope);
  base::Mutex mutex;
  std::size_t placed = 0;
  inParallel(policies.size(), threads, [&](std::size_t i) {
    std::size_t reported = 0;
    const auto report = [&](std::size_t done) {
      const base::MutexLock lock(mutex);
      placed += done - std::exchange(reported, done);
      if (progress) progress("pods placed", placed, pods * policies.size());
    };
    static_cast<Rescheduling&>(rows[i]) =
        reschedule(scope, arrivals, scope.profile(policies[i]), report);
  });
}

}  // namespace

Comparison compare(const snapshot::Snapshot& snapshot, const SavingOptions& options,
                   const snapshot::Progress& progress, std::size_t threads) {
  const SavingScope scope(snapshot, options);
  Comparison comparison;
  // Only a plan shows that a saving is possible within the guarantees for moves.
  RemovalPlan plan = planRemovals(scope, nullptr, progress);
  comparison.risk_after_plan = riskAfter(plan.steps, scope.snapshot().objects);
  comparison.saving = std::move(plan.saving);
  comparison.kept = std::move(plan.kept);
  comparison.zones = zonesOfWorkers(scope);
  std::vector<Occupation>& rows = comparison.occupations;
  rows.push_back({{scope.today().before,
                   countPods(scope, comparison),
                   {},
                   {},
                   riskAfter({}, scope.snapshot().objects)},
                  "today",
                  "today",
                  {}});
  std::vector<const simulation::Policy*> policies;
  for (const simulation::Policy& policy : simulation::knownPolicies()) {
    if (std::string_view(policy.name) == "consolidate") comparison.of_stowage = rows.size();
    policies.push_back(&policy);
    rows.push_back({{}, policy.name, policy.title, {}});
  }
  if (!snapshot.profiles.empty()) {
    comparison.of_stowage = rows.size();
    policies.push_back(nullptr);
    rows.push_back({{}, "configured", "Stowage, as configured", {}});
  }
  rescheduleAll(scope, policies, std::span(rows).subspan(1), comparison.rescheduled, progress,
                threads);
  for (Occupation& row : rows) row.in_use = capacityOf(scope.today().nodes, row.loads, true);
  return comparison;
}

}  // namespace stowage::planning
