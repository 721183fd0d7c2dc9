#include "simulation/fit.h"

#include <algorithm>
#include <memory>
#include <unordered_map>
#include <utility>

#include "simulation/virtual_volumes.h"

namespace stowage::simulation {
namespace {

constexpr std::size_t kFirstBatch = 64;
constexpr std::size_t kLargestBatch = 4096;
constexpr std::size_t kMostCopies = 100'000;

// What is added again and again to see how much fits.
struct Unit {
  std::vector<kubeapi::PodPtr> pods;
  std::vector<kubeapi::PersistentVolumeClaimPtr> claims;
};

std::vector<kubeapi::PodPtr> podsOf(const std::vector<Workload>& workloads) {
  std::vector<kubeapi::PodPtr> pods;
  for (const Workload& workload : workloads)
    pods.insert(pods.end(), workload.pods.begin(), workload.pods.end());
  return pods;
}

void add(VirtualCluster& cluster, const std::vector<kubeapi::PodPtr>& pods) {
  for (const auto& pod : pods) cluster.apply(kubeapi::ObjectChange<kubeapi::Pod>{nullptr, pod});
}

void add(VirtualCluster& cluster, const ClusterObjects& objects,
         const std::vector<kubeapi::PersistentVolumeClaimPtr>& claims) {
  for (const auto& claim : claims) {
    const BoundClaim bound = newClaim(objects, claim);
    if (bound.volume.after != nullptr) cluster.apply(bound.volume);
    cluster.apply(bound.claim);
  }
}

// The next one of a single workload is like its last pod.
Unit unitOf(const std::vector<Workload>& workloads) {
  Unit unit;
  if (workloads.size() > 1) {
    unit.pods = podsOf(workloads);
    for (const Workload& each : workloads)
      unit.claims.insert(unit.claims.end(), each.claims.begin(), each.claims.end());
    return unit;
  }
  const Workload& only = workloads.front();
  if (only.pods.empty()) return unit;
  unit.pods.push_back(only.pods.back());
  for (const auto& volume : only.pods.back()->spec.volumes) {
    const auto claim = std::find_if(only.claims.begin(), only.claims.end(), [&](const auto& each) {
      return each->meta.name == volume.claim_name;
    });
    if (claim != only.claims.end()) unit.claims.push_back(*claim);
  }
  return unit;
}

// The unit under other names.
Unit copyOf(const Unit& unit, std::size_t number) {
  const std::string end = "-more-" + std::to_string(number);
  Unit copy;
  const auto rename = [&](kubeapi::ObjectMeta& meta) {
    meta.name = meta.name.str() + end;
    meta.uid = meta.uid.str() + end;
  };
  for (const auto& claim : unit.claims) {
    auto renamed = std::make_shared<kubeapi::PersistentVolumeClaim>(*claim);
    rename(renamed->meta);
    copy.claims.push_back(std::move(renamed));
  }
  for (const auto& pod : unit.pods) {
    auto renamed = std::make_shared<kubeapi::Pod>(*pod);
    rename(renamed->meta);
    for (kubeapi::PodVolume& volume : renamed->spec.volumes) {
      const bool ours = std::any_of(unit.claims.begin(), unit.claims.end(), [&](const auto& claim) {
        return claim->meta.name == volume.claim_name;
      });
      if (ours) volume.claim_name = volume.claim_name.str() + end;
    }
    copy.pods.push_back(std::move(renamed));
  }
  return copy;
}

void countMore(VirtualCluster& cluster, const ClusterObjects& objects, const Unit& unit,
               const Progress& progress, Fit& fit) {
  std::unordered_map<Symbol, std::size_t> copies;  // by uid of the pod
  for (std::size_t batch = kFirstBatch; fit.more < kMostCopies;
       batch = std::min(batch * 2, kLargestBatch)) {
    copies.clear();
    for (std::size_t i = 0; i < batch; ++i) {
      const Unit copy = copyOf(unit, fit.more + i);
      add(cluster, objects, copy.claims);
      add(cluster, copy.pods);
      for (const auto& pod : copy.pods) copies.emplace(pod->meta.uid, i);
    }
    std::vector<std::size_t> placed(batch);
    for (const PodResult& result : cluster.schedule()) {
      const auto found = copies.find(result.pod->meta.uid);
      if (found == copies.end()) continue;
      if (!result.node.empty()) {
        ++placed[found->second];
      } else if (fit.limit.empty()) {
        fit.limit = result.message;
      }
    }
    const auto whole =
        static_cast<std::size_t>(std::count(placed.begin(), placed.end(), unit.pods.size()));
    fit.more += whole;
    if (whole < batch) return;
    if (progress) progress("copies placed", fit.more, kMostCopies);
  }
  fit.more_than_that = true;
}

// Places the workloads; returns the results of their pods, in their order.
std::vector<PodResult> place(VirtualCluster& cluster, const ClusterObjects& objects,
                             const std::vector<Workload>& workloads) {
  std::vector<PodResult> results;
  std::unordered_map<Symbol, std::size_t> places;
  for (const Workload& workload : workloads) {
    for (const auto& pod : workload.replaced)
      cluster.apply(kubeapi::ObjectChange<kubeapi::Pod>{pod, nullptr});
    for (const scheduling::ResourceChange& change : workload.controllers)
      std::visit([&](const auto& each) { cluster.apply(each); }, change);
    add(cluster, objects, workload.claims);
    add(cluster, workload.pods);
    for (const auto& pod : workload.pods) {
      places.emplace(pod->meta.uid, results.size());
      results.push_back({pod, {}, {}});
    }
  }
  for (PodResult& result : cluster.schedule()) {
    const auto place = places.find(result.pod->meta.uid);
    if (place != places.end()) results[place->second] = std::move(result);
  }
  return results;
}

std::size_t unplacedIn(const std::vector<PodResult>& results) {
  return static_cast<std::size_t>(std::count_if(
      results.begin(), results.end(), [](const PodResult& result) { return result.node.empty(); }));
}

}  // namespace

Fit fit(const Snapshot& snapshot, const std::vector<Workload>& workloads, const Policy* policy,
        const Progress& progress) {
  VirtualClusterOptions options = optionsFor(snapshot, policy, podsOf(workloads));
  std::vector<Workload> scalable = workloads;
  std::erase_if(scalable, [](const Workload& each) { return each.per_node; });
  Fit fit;
  fit.counts_copies = scalable.size() > 1;
  VirtualCluster cluster(snapshot.objects, options);
  cluster.schedule();  // pods that wait already
  fit.pods = place(cluster, snapshot.objects, workloads);
  fit.unplaced = unplacedIn(fit.pods);
  if (fit.unplaced == 0) {
    const Unit unit = scalable.empty() ? Unit() : unitOf(scalable);
    fit.counted_more = !unit.pods.empty();
    if (fit.counted_more) countMore(cluster, snapshot.objects, unit, progress, fit);
    return fit;
  }
  options.preemption = true;
  VirtualCluster with_preemption(snapshot.objects, options);
  with_preemption.schedule();
  const std::size_t before = with_preemption.preempted().size();
  fit.unplaced_after_preemption = unplacedIn(place(with_preemption, snapshot.objects, workloads));
  const auto& preempted = with_preemption.preempted();
  fit.preempted.assign(preempted.begin() + static_cast<std::ptrdiff_t>(before), preempted.end());
  return fit;
}

}  // namespace stowage::simulation
