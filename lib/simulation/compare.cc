#include "simulation/compare.h"

#include <algorithm>
#include <utility>

#include "simulation/pod_moves.h"
#include "simulation/virtual_cluster.h"

namespace stowage::simulation {
namespace {

bool counts(const kubeapi::Pod& pod) {
  return !kubeapi::isTerminal(pod) && !pod.meta.deletion_time;
}

void sumUp(const NodeLoads& loads, Occupation& occupation) {
  occupation.loads = loads.all();
  occupation.nodes_in_use =
      static_cast<std::size_t>(std::count_if(occupation.loads.begin(), occupation.loads.end(),
                                             [](const NodeLoad& load) { return load.pods > 0; }));
}

// `policy` only gives its names. All pods are placed by `profile`, whatever their scheduler is.
Occupation placeAnew(const Snapshot& snapshot, const Policy& policy,
                     const scheduling::Profile& profile, const Progress& progress) {
  VirtualClusterOptions options = optionsFor(snapshot, nullptr);
  options.memory = nullptr;
  for (scheduling::Profile& each : options.profiles) {
    const std::string name = each.scheduler_name;
    each = profile;
    each.scheduler_name = name;
  }
  // What stays is there from the beginning; the rest arrives.
  ClusterObjects start = snapshot.objects;
  start.removeWhere<kubeapi::Pod>(
      [](const kubeapi::Pod& pod) { return mobilityOf(pod) != Mobility::kStays; });
  VirtualCluster cluster(start, options);
  std::uint64_t number = 0;
  for (const auto& pod : snapshot.objects.all<kubeapi::Pod>()) {
    if (!counts(*pod) || mobilityOf(*pod) == Mobility::kStays) continue;
    cluster.apply(kubeapi::ObjectChange<kubeapi::Pod>{nullptr, recreated(*pod, ++number)});
  }
  Occupation occupation;
  occupation.name = policy.name;
  occupation.title = policy.title;
  NodeLoads loads = loadsToday(start);
  for (const PodResult& result : cluster.schedule([&](std::size_t done) {
         if (progress) progress(policy.title, done, number);
       })) {
    if (!result.node.empty()) {
      loads.add(*result.pod, result.node);
      continue;
    }
    if (++occupation.waiting == 1) occupation.example = result.message;
  }
  sumUp(loads, occupation);
  return occupation;
}

}  // namespace

NodeLoads loadsToday(const ClusterObjects& objects) {
  NodeLoads loads(objects);
  for (const auto& pod : objects.all<kubeapi::Pod>()) {
    if (counts(*pod)) loads.add(*pod, pod->spec.node_name);
  }
  return loads;
}

Occupation occupationToday(const ClusterObjects& objects) {
  const auto& pods = objects.all<kubeapi::Pod>();
  Occupation today;
  today.name = today.title = "today";
  today.waiting = static_cast<std::size_t>(std::count_if(pods.begin(), pods.end(), [](auto& pod) {
    return counts(*pod) && pod->spec.node_name.empty();
  }));
  sumUp(loadsToday(objects), today);
  return today;
}

Comparison compare(const Snapshot& snapshot, std::span<const Policy> policies,
                   const Progress& progress) {
  Comparison comparison;
  comparison.nodes = snapshot.objects.all<kubeapi::Node>().size();
  for (const auto& pod : snapshot.objects.all<kubeapi::Pod>()) {
    if (counts(*pod))
      ++(mobilityOf(*pod) == Mobility::kStays ? comparison.stay : comparison.rescheduled);
  }
  comparison.occupations.push_back(occupationToday(snapshot.objects));
  for (const Policy& policy : policies)
    comparison.occupations.push_back(placeAnew(snapshot, policy, profileOf(policy, ""), progress));
  if (!snapshot.profiles.empty()) {
    const Policy configured{"configured", "Stowage, as configured", ""};
    comparison.occupations.push_back(
        placeAnew(snapshot, configured, snapshot.profiles.front(), progress));
  }
  return comparison;
}

}  // namespace stowage::simulation
