#include "simulation/fit.h"

#include <algorithm>
#include <memory>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "simulation/pod_creation.h"

namespace stowage::simulation {
namespace {

constexpr std::size_t kFirstBatch = 64;
constexpr std::size_t kLargestBatch = 4096;
constexpr std::size_t kMostCopies = 100'000;

// What is added again and again to see how much fits.
using Unit = std::vector<Workload>;

std::vector<kubeapi::PodPtr> podsOf(const std::vector<Workload>& workloads) {
  std::vector<kubeapi::PodPtr> pods;
  for (const Workload& workload : workloads)
    pods.insert(pods.end(), workload.pods.begin(), workload.pods.end());
  return pods;
}

void createClaimsAndPods(VirtualCluster& cluster, const ClusterObjects& objects,
                         const Workload& workload) {
  for (const auto& claim : workload.claims) createClaim(cluster, objects, claim);
  for (const auto& pod : workload.pods) createPod(cluster, objects, pod, workload.ephemeral);
}

// The next one of a single workload is like its last pod.
Unit unitOf(std::vector<Workload> workloads) {
  if (workloads.size() != 1 || workloads.front().pods.empty()) return workloads;
  Workload& only = workloads.front();
  only.pods.erase(only.pods.begin(), only.pods.end() - 1);
  const auto& volumes = only.pods.back()->spec.volumes;
  std::erase_if(only.claims, [&](const auto& claim) {
    return std::none_of(volumes.begin(), volumes.end(),
                        [&](const auto& volume) { return volume.claim_name == claim->meta.name; });
  });
  return workloads;
}

// Its pods and claims under other names.
Workload copyOf(const Workload& workload, std::size_t number) {
  const std::string end = "-more-" + std::to_string(number);
  Workload copy;
  copy.ephemeral = workload.ephemeral;
  const auto rename = [&](kubeapi::ObjectMeta& meta) {
    meta.name = meta.name.str() + end;
    meta.uid = meta.uid.str() + end;
  };
  std::unordered_set<Symbol> own_claims;
  for (const auto& claim : workload.claims) {
    own_claims.insert(claim->meta.name);
    auto renamed = std::make_shared<kubeapi::PersistentVolumeClaim>(*claim);
    rename(renamed->meta);
    copy.claims.push_back(std::move(renamed));
  }
  for (const auto& pod : workload.pods) {
    auto renamed = std::make_shared<kubeapi::Pod>(*pod);
    rename(renamed->meta);
    for (kubeapi::PodVolume& volume : renamed->spec.volumes) {
      if (own_claims.contains(volume.claim_name)) volume.claim_name = volume.claim_name.str() + end;
    }
    copy.pods.push_back(std::move(renamed));
  }
  return copy;
}

void countMore(VirtualCluster& cluster, const ClusterObjects& objects, const Unit& unit,
               const Progress& progress, Fit& fit) {
  const std::size_t pods = podsOf(unit).size();
  std::unordered_map<Symbol, std::size_t> copies;  // by uid of the pod
  for (std::size_t batch = kFirstBatch; fit.more < kMostCopies;
       batch = std::min(batch * 2, kLargestBatch)) {
    copies.clear();
    for (std::size_t i = 0; i < batch; ++i) {
      for (const Workload& workload : unit) {
        const Workload copy = copyOf(workload, fit.more + i);
        createClaimsAndPods(cluster, objects, copy);
        for (const auto& pod : copy.pods) copies.emplace(pod->meta.uid, i);
      }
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
    const auto whole = static_cast<std::size_t>(std::count(placed.begin(), placed.end(), pods));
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
    for (const auto& claim : workload.shared_claims) createClaim(cluster, objects, claim);
    createClaimsAndPods(cluster, objects, workload);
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
    const Unit unit = unitOf(std::move(scalable));
    fit.counted_more = !podsOf(unit).empty();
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
