#include "simulation/compare.h"

#include <algorithm>
#include <atomic>
#include <functional>
#include <thread>
#include <utility>

#include "base/mutex.h"
#include "scheduling/plugins/packing/packing_args.h"
#include "simulation/pod_creation.h"
#include "simulation/pod_moves.h"
#include "simulation/virtual_cluster.h"

namespace stowage::simulation {
namespace {

bool counts(const kubeapi::Pod& pod) {
  return !kubeapi::isTerminal(pod) && !pod.meta.deletion_time;
}

void sumUp(const Snapshot& snapshot, const NodeLoads& loads, Occupation& occupation) {
  static const Symbol cpu("cpu");
  const auto& nodes = snapshot.objects.all<kubeapi::Node>();
  const scheduling::Prices prices(scheduling::priceArgsOf(snapshot.profiles), nodes);
  occupation.loads = loads.all();
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (occupation.loads[i].pods == 0) continue;
    ++occupation.nodes_in_use;
    occupation.cost_in_use += prices.of(*nodes[i]);
    if (const kubeapi::Quantity* cores = kubeapi::findResource(nodes[i]->allocatable, cpu))
      occupation.cores_in_use += static_cast<double>(kubeapi::amountOf(cpu, *cores)) / 1000;
  }
}

bool isRescheduled(const kubeapi::Pod& pod, const ClusterObjects& objects) {
  if (mobilityOf(pod) == Mobility::kStays) return false;
  return pod.spec.node_name.empty() || whyNotSimulated(pod, objects).empty();
}

// The same for every policy.
struct Arrivals {
  ClusterObjects before;  // the cluster with the pods that stay
  std::vector<kubeapi::PodPtr> pods;
};

Arrivals arrivalsOf(const ClusterObjects& objects) {
  Arrivals arrivals{objects, {}};
  arrivals.before.removeWhere<kubeapi::Pod>(
      [&](const kubeapi::Pod& pod) { return isRescheduled(pod, objects); });
  for (const auto& pod : objects.all<kubeapi::Pod>()) {
    if (counts(*pod) && arrivals.before.find<kubeapi::Pod>(pod->meta.ns, pod->meta.name) == nullptr)
      arrivals.pods.push_back(pod);
  }
  return arrivals;
}

// All pods are placed by `profile`, whatever their scheduler is. `placed` gets their number so far.
void reschedule(const Snapshot& snapshot, const Arrivals& arrivals,
                const scheduling::Profile& profile, const std::function<void(std::size_t)>& placed,
                Occupation& occupation) {
  VirtualClusterOptions options = optionsFor(snapshot, nullptr);
  options.memory = nullptr;
  for (scheduling::Profile& each : options.profiles) {
    const std::string name = each.scheduler_name;
    each = profile;
    each.scheduler_name = name;
  }
  VirtualCluster cluster(arrivals.before, options);
  std::uint64_t number = 0;
  for (const auto& pod : arrivals.pods)
    createPod(cluster, arrivals.before, recreated(*pod, ++number));
  NodeLoads loads = loadsToday(arrivals.before, snapshot.features);
  for (const PodResult& result : cluster.schedule(placed)) {
    if (!result.node.empty()) {
      loads.add(*result.pod, result.node);
      continue;
    }
    if (++occupation.waiting == 1) occupation.example = result.message;
  }
  sumUp(snapshot, loads, occupation);
}

void countPods(const ClusterObjects& objects, Comparison& comparison) {
  for (const auto& pod : objects.all<kubeapi::Pod>()) {
    if (!counts(*pod)) continue;
    if (mobilityOf(*pod) == Mobility::kStays) {
      ++comparison.stay;
    } else if (isRescheduled(*pod, objects)) {
      ++comparison.rescheduled;
    } else if (++comparison.not_simulated == 1) {
      comparison.example = kubeapi::objectKey(pod->meta) + ": " + whyNotSimulated(*pod, objects);
    }
  }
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

}  // namespace

NodeLoads loadsToday(const ClusterObjects& objects, const kubeapi::SchedulerFeatures& features) {
  NodeLoads loads(objects, features);
  for (const auto& pod : objects.all<kubeapi::Pod>()) {
    if (counts(*pod)) loads.add(*pod, pod->spec.node_name);
  }
  return loads;
}

Occupation occupationToday(const Snapshot& snapshot) {
  const auto& pods = snapshot.objects.all<kubeapi::Pod>();
  Occupation today;
  today.name = today.title = "today";
  today.waiting = static_cast<std::size_t>(std::count_if(pods.begin(), pods.end(), [](auto& pod) {
    return counts(*pod) && pod->spec.node_name.empty();
  }));
  sumUp(snapshot, loadsToday(snapshot.objects, snapshot.features), today);
  return today;
}

Comparison compare(const Snapshot& snapshot, std::span<const Policy> policies,
                   const Progress& progress, std::size_t threads) {
  Comparison comparison;
  comparison.nodes = snapshot.objects.all<kubeapi::Node>().size();
  countPods(snapshot.objects, comparison);
  comparison.occupations.push_back(occupationToday(snapshot));
  std::vector<scheduling::Profile> profiles;
  const auto add = [&](const char* name, const char* title, scheduling::Profile profile) {
    Occupation& occupation = comparison.occupations.emplace_back();
    occupation.name = name;
    occupation.title = title;
    profiles.push_back(std::move(profile));
  };
  for (const Policy& policy : policies) {
    scheduling::Profile profile = profileOf(policy, "");
    // Each policy is judged by these prices, so Packing must know them.
    profile.args.edit<scheduling::PackingArgs>().prices =
        scheduling::priceArgsOf(snapshot.profiles);
    add(policy.name, policy.title, std::move(profile));
  }
  if (!snapshot.profiles.empty())
    add("configured", "Stowage, as configured", snapshot.profiles.front());

  const Arrivals arrivals = arrivalsOf(snapshot.objects);
  base::Mutex mutex;
  std::size_t placed = 0;  // by all policies together
  inParallel(profiles.size(), threads, [&](std::size_t i) {
    std::size_t reported = 0;
    const auto report = [&](std::size_t done) {
      const base::MutexLock lock(mutex);
      placed += done - std::exchange(reported, done);
      if (progress) progress("pods placed", placed, profiles.size() * comparison.rescheduled);
    };
    reschedule(snapshot, arrivals, profiles[i], report, comparison.occupations[i + 1]);
  });
  return comparison;
}

}  // namespace stowage::simulation
