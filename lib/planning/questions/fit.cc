#include "planning/questions/fit.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "dra/allocator.h"
#include "input/missing_input.h"
#include "kubeapi/resources.h"
#include "simulation/gangs.h"
#include "simulation/pod_creation.h"
#include "snapshot/claim_sources.h"
#include "snapshot/missing_devices.h"

namespace stowage::planning {
namespace {

constexpr std::size_t kMaxCopiedPods = 100'000;
constexpr std::size_t kCopiesPerProgress = 256;

// The workloads that are added repeatedly to count how many more fit.
using Unit = std::vector<input::Workload>;

std::vector<kubeapi::PodPtr> podsOf(const std::vector<input::Workload>& workloads) {
  std::vector<kubeapi::PodPtr> pods;
  for (const input::Workload& workload : workloads)
    pods.insert(pods.end(), workload.pods.begin(), workload.pods.end());
  return pods;
}

bool isGang(const input::Workload& workload) {
  return !workload.pods.empty() && scheduling::gangKeyOf(*workload.pods.front());
}

// For a single workload, each additional pod is modelled on its last pod.
Unit unitOf(std::vector<input::Workload> workloads) {
  if (workloads.size() != 1 || workloads.front().pods.empty() || isGang(workloads.front()))
    return workloads;
  input::Workload& only = workloads.front();
  only.pods.erase(only.pods.begin(), only.pods.end() - 1);
  const auto& volumes = only.pods.back()->spec.volumes;
  std::erase_if(only.claims, [&](const auto& claim) {
    return std::none_of(volumes.begin(), volumes.end(),
                        [&](const auto& volume) { return volume.claim_name == claim->meta.name; });
  });
  return workloads;
}

// Returns a copy whose pods, gangs and claims have other names.
input::Workload copyOf(const input::Workload& workload, const std::string& end) {
  input::Workload copy;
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
    simulation::renameGang(*renamed, end);
    rename(renamed->meta);
    for (kubeapi::PodVolume& volume : renamed->spec.volumes) {
      if (own_claims.contains(volume.claim_name)) volume.claim_name = volume.claim_name.str() + end;
    }
    copy.pods.push_back(std::move(renamed));
  }
  return copy;
}

// The cluster with all that the manifest brings, except for pods and claims.
snapshot::ClusterObjects objectsWith(const snapshot::Snapshot& snapshot,
                                     const std::vector<input::Workload>& workloads) {
  snapshot::ClusterObjects objects = snapshot.objects;
  std::unordered_set<const kubeapi::Pod*> waiting;
  for (const input::Workload& workload : workloads) {
    for (const scheduling::ResourceChange& change : workload.objects)
      std::visit([&](const auto& each) { objects.put(each.after); }, change);
    for (const auto& each : workload.claim_templates) objects.put(each);
    for (const auto& pod : workload.replaced) {
      if (pod->spec.node_name.empty()) waiting.insert(pod.get());
    }
  }
  objects.removeWhere<kubeapi::Pod>([&](const auto& pod) { return waiting.contains(&pod); });
  return objects;
}

bool asksForNoMore(const kubeapi::Pod& pod, const kubeapi::Pod& old) {
  const auto had = kubeapi::podRequests(old, kubeapi::RequestSource::kSpec).amounts;
  const auto asks = kubeapi::podRequests(pod, kubeapi::RequestSource::kSpec).amounts;
  return std::ranges::all_of(asks, [&](const auto& amount) {
    return std::ranges::any_of(had, [&](const auto& each) {
      return each.first == amount.first && each.second >= amount.second;
    });
  });
}

// The pods of the workload. One that is no larger than its predecessor is nominated for that node.
// Otherwise a manifest that changes nothing could lose its capacity to pods that are placed
// earlier.
std::vector<kubeapi::PodPtr> succeeding(const input::Workload& workload) {
  std::vector<kubeapi::PodPtr> pods = workload.pods;
  if (workload.replaced.empty()) return pods;
  std::unordered_map<Symbol, kubeapi::PodPtr> namesakes;
  for (const auto& pod : pods) namesakes[pod->meta.name];
  std::vector<kubeapi::PodPtr> others;
  for (const auto& old : workload.replaced) {
    if (old->spec.node_name.empty()) continue;
    Symbol name = old->meta.name;
    if (workload.per_node && !pods.empty() && !pods.front()->meta.owners.empty())
      name = pods.front()->meta.owners.back().name.str() + "-" + old->spec.node_name.str();
    if (namesakes.contains(name)) {
      namesakes[name] = old;
    } else if (!workload.per_node) {
      others.push_back(old);
    }
  }
  std::size_t next = 0;
  for (kubeapi::PodPtr& pod : pods) {
    kubeapi::PodPtr old = namesakes[pod->meta.name];
    if (old == nullptr && next < others.size()) old = others[next++];
    if (old == nullptr || !asksForNoMore(*pod, *old)) continue;
    auto nominated = std::make_shared<kubeapi::Pod>(*pod);
    nominated->status.nominated_node = old->spec.node_name;
    pod = std::move(nominated);
  }
  return pods;
}

// A cluster to which workloads are added. The objects outlive it.
class FitTrial {
 public:
  FitTrial(const snapshot::ClusterObjects& objects, bool all_classes,
           const simulation::VirtualClusterOptions& options)
      : objects_(objects), cluster_(objects, options), volumes_(objects, all_classes) {
    for (const simulation::PodResult& result : cluster_.schedule())
      earlier_ += result.node.empty() ? 0U : 1U;
    preempted_before_ = cluster_.preempted().size();
  }

  // Returns the results of their pods, in their order.
  std::vector<simulation::PodResult> place(const std::vector<input::Workload>& workloads) {
    std::vector<simulation::PodResult> results;
    std::unordered_map<Symbol, std::size_t> places;
    for (const input::Workload& workload : workloads) {
      createClaims(workload.shared_claims);
      if (!workload.refusal.empty() || !workload.never_starts.empty()) {
        const std::string why = workload.refusal.empty()
                                    ? workload.never_starts
                                    : "the API server would refuse it: " + workload.refusal;
        for (const auto& pod : workload.pods) results.push_back({pod, {}, why});
        continue;
      }
      for (const auto& pod : workload.replaced) {
        if (!pod->spec.node_name.empty()) remove(pod);
      }
      createClaims(workload.claims);
      for (const auto& pod : succeeding(workload)) {
        simulation::createPod(cluster_, objects_, pod, workload.ephemeral, &volumes_);
        places.emplace(pod->meta.uid, results.size());
        results.push_back({pod, {}, {}});
      }
    }
    waiting_.clear();
    for (simulation::PodResult& result : cluster_.schedule()) {
      if (const auto place = places.find(result.pod->meta.uid); place != places.end()) {
        results[place->second] = std::move(result);
      } else if (result.node.empty() && result.pod->status.nominated_node.empty()) {
        waiting_.push_back(result.pod);
      }
    }
    return results;
  }

  // Adds one copy at a time. Among several copies, the pods of higher priority would take all the
  // capacity.
  void countMore(const Unit& unit, const snapshot::Progress& progress, Fit& fit) {
    // Remove the pods that are still pending, or the scheduler would retry them for each copy.
    for (const auto& pod : std::exchange(waiting_, {})) remove(pod);
    std::size_t pods = 0;
    std::size_t bytes = 0;
    for (const input::Workload& workload : unit) {
      pods += workload.pods.size();
      if (!workload.pods.empty())
        bytes += workload.pods.size() * input::bytesOf(*workload.pods.front());
    }
    if (pods == 0 || bytes == 0) return;
    fit.counted_more = true;
    const std::size_t most =
        std::max<std::size_t>(std::min(kMaxCopiedPods / pods, input::kMaxNewBytes / bytes), 1);
    for (; fit.more < most; ++fit.more) {
      if (progress && fit.more % kCopiesPerProgress == kCopiesPerProgress - 1)
        progress("copies placed", fit.more, most);
      const std::string end = "-more-" + std::to_string(fit.more);
      for (const auto& change : simulation::renamedPodGroups(objects_, podsOf(unit), end))
        std::visit([&](const auto& each) { cluster_.apply(each); }, change);
      Unit copy;
      for (const input::Workload& workload : unit) copy.push_back(copyOf(workload, end));
      for (const simulation::PodResult& result : place(copy)) {
        if (!result.node.empty()) continue;
        fit.limit = result.message;
        return;
      }
    }
    fit.more_than_that = true;
  }

  // Returns how many pods were already pending and got a node before the workloads.
  [[nodiscard]] std::size_t earlier() const { return earlier_; }
  // Returns the pods that were preempted for the added workloads.
  [[nodiscard]] std::vector<kubeapi::PodPtr> preempted() const {
    const auto& all = cluster_.preempted();
    return {all.begin() + static_cast<std::ptrdiff_t>(preempted_before_), all.end()};
  }

 private:
  // A claim that exists stays as it is, with its volume.
  void createClaims(const std::vector<kubeapi::PersistentVolumeClaimPtr>& claims) {
    for (const auto& claim : claims) {
      if (objects_.find<kubeapi::PersistentVolumeClaim>(claim->meta.ns, claim->meta.name) ==
          nullptr)
        simulation::createClaim(cluster_, volumes_, claim);
    }
  }
  void remove(const kubeapi::PodPtr& pod) {
    cluster_.apply(kubeapi::ObjectChange<kubeapi::Pod>{pod, nullptr});
  }

  const snapshot::ClusterObjects& objects_;
  simulation::VirtualCluster cluster_;
  simulation::VolumeController volumes_;
  std::size_t earlier_ = 0;
  std::size_t preempted_before_ = 0;
  std::vector<kubeapi::PodPtr> waiting_;  // The cluster's pending pods after the last place().
};

std::size_t unplacedIn(const std::vector<simulation::PodResult>& results) {
  return static_cast<std::size_t>(
      std::count_if(results.begin(), results.end(),
                    [](const simulation::PodResult& result) { return result.node.empty(); }));
}

// No scheduler looks at the access mode ReadWriteOnce: the second node fails to attach the volume.
void noteSharedClaims(const snapshot::ClusterObjects& objects,
                      const std::vector<input::Workload>& workloads, Fit& fit) {
  snapshot::ClusterObjects declared;
  for (const input::Workload& workload : workloads) {
    for (const auto& claim : workload.shared_claims) declared.put(claim);
  }
  std::map<std::string, std::set<Symbol>> nodes;  // by claim
  for (const simulation::PodResult& result : fit.pods) {
    for (const kubeapi::PodVolume& volume : result.pod->spec.volumes) {
      auto claim =
          objects.find<kubeapi::PersistentVolumeClaim>(result.pod->meta.ns, volume.claim_name);
      if (claim == nullptr)
        claim =
            declared.find<kubeapi::PersistentVolumeClaim>(result.pod->meta.ns, volume.claim_name);
      if (claim != nullptr && !result.node.empty() &&
          claim->access_modes == std::vector<Symbol>{"ReadWriteOnce"})
        nodes[kubeapi::objectKey(claim->meta)].insert(result.node);
    }
  }
  const auto shared =
      std::ranges::find_if(nodes, [](const auto& each) { return each.second.size() > 1; });
  if (shared == nodes.end()) return;
  fit.notes.push_back(
      fmt::format("pods on {} nodes use the claim {}, which is ReadWriteOnce: those on all nodes "
                  "but one may never start",
                  shared->second.size(), shared->first));
}

void noteResourceClaims(const snapshot::ClusterObjects& objects,
                        const std::vector<input::Workload>& workloads, Fit& fit) {
  std::set<std::string> absent;
  std::set<std::string> shared;
  for (const input::Workload& workload : workloads) {
    if (workload.pods.empty()) continue;
    for (const snapshot::ClaimSource& source :
         snapshot::claimSourcesOf(*workload.pods.front(), objects)) {
      if (source.claim != nullptr) shared.insert(source.name.str());
      if (source.name.empty() && source.spec == nullptr)
        absent.insert(source.entry->template_name.str());
    }
  }
  if (!absent.empty())
    fit.notes.push_back("neither the manifest nor the cluster has the ResourceClaimTemplate " +
                        input::firstFewNames({absent.begin(), absent.end()}));
  if (!shared.empty() && fit.unplaced == 0)
    fit.notes.push_back("further pods share the devices of the ResourceClaim " +
                        input::firstFewNames({shared.begin(), shared.end()}));
}

void noteUnknownSchedulers(const snapshot::Snapshot& snapshot, Fit& fit) {
  std::set<std::string_view> names;
  for (const simulation::PodResult& result : fit.pods)
    names.insert(result.pod->spec.scheduler_name.view());
  std::erase_if(
      names, [&](std::string_view name) { return simulation::isKnownScheduler(snapshot, name); });
  if (names.empty()) return;
  fit.notes.push_back(fmt::format(
      "the pods of {} are placed as by stowage-scheduler; theirs may have rules of its own",
      fmt::join(names, ", ")));
}

}  // namespace

std::optional<snapshot::MissingInput> whyDevicesNotSimulated(
    const snapshot::Snapshot& snapshot, const std::vector<input::Workload>& workloads) {
  const snapshot::ClusterObjects objects = objectsWith(snapshot, workloads);
  const std::string taken = snapshot::whyDevicesMayBeTaken(snapshot);
  dra::Inventory classes;
  for (const auto& each : objects.all<kubeapi::DeviceClass>()) classes.set(each->meta.name, each);
  for (const input::Workload& workload : workloads) {
    if (workload.pods.empty() || !snapshot::asksForDevices(*workload.pods.front(), objects))
      continue;
    const kubeapi::Pod& pod = *workload.pods.front();
    const auto because = [&](const std::string& why, const std::string& command) {
      return snapshot::MissingInput{workload.name + " cannot be simulated: " + why,
                                    snapshot::MissingInput::Effect::kNoAnswer,
                                    {},
                                    command};
    };
    if (const auto unread = snapshot::unreadForDevices(pod, objects, snapshot.input);
        !unread.empty())
      return because("the input lacks " + unread.front().text, snapshot::saveDevicesCommand());
    if (!taken.empty()) return because(taken, snapshot::saveDevicesCommand());
    if (pod.spec.scheduler_name.view() != "default-scheduler") continue;
    for (const snapshot::ClaimSource& source : snapshot::claimSourcesOf(pod, objects)) {
      if (source.spec == nullptr) continue;
      const std::string why = dra::whyUnsupported(classes, {source.spec, source.entry->name.str()});
      if (!why.empty()) return because(why, "");
    }
  }
  return std::nullopt;
}

Fit fit(const snapshot::Snapshot& snapshot, const std::vector<input::Workload>& workloads,
        const simulation::Policy* policy, const snapshot::Progress& progress) {
  simulation::VirtualClusterOptions options =
      simulation::optionsFor(snapshot, policy, podsOf(workloads));
  const snapshot::ClusterObjects objects = objectsWith(snapshot, workloads);
  const bool all_classes = !snapshot.objects.all<kubeapi::StorageClass>().empty();
  std::vector<input::Workload> scalable = workloads;
  std::erase_if(scalable, [](const input::Workload& each) { return each.per_node; });
  Fit fit;
  fit.counts_gangs =
      !scalable.empty() && std::ranges::all_of(scalable, [&](const input::Workload& each) {
        return each.name == scalable.front().name && (each.pods.empty() || isGang(each));
      });
  fit.counts_copies = scalable.size() > 1 || std::ranges::any_of(scalable, isGang);
  {
    FitTrial trial(objects, all_classes, options);
    fit.pods = trial.place(workloads);
    fit.unplaced = unplacedIn(fit.pods);
    noteSharedClaims(objects, workloads, fit);
    noteResourceClaims(objects, workloads, fit);
    if (policy == nullptr) noteUnknownSchedulers(snapshot, fit);
    if (fit.unplaced > 0 && trial.earlier() > 0)
      fit.notes.push_back(
          fmt::format("pods that are pending today were placed first: {}", trial.earlier()));
    if (fit.unplaced == 0) {
      trial.countMore(unitOf(std::move(scalable)), progress, fit);
      return fit;
    }
  }
  options.preemption = true;
  FitTrial trial(objects, all_classes, options);
  fit.unplaced_after_preemption = unplacedIn(trial.place(workloads));
  fit.preempted = trial.preempted();
  return fit;
}

}  // namespace stowage::planning
