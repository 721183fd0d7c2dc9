// Reports what Packing tries to avoid but cannot guarantee: node-bound pods without room, and
// replicas that share one node (docs/guides/placement.md).
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "check/rules.h"
#include "explain/object_text.h"
#include "input/missing_input.h"
#include "planning/rules/replica_spreads.h"
#include "scheduling/cache/cluster_cache.h"
#include "scheduling/cache/node_bound/node_bound_pods.h"
#include "scheduling/cache/peers/replicas.h"
#include "snapshot/pod_moves.h"

namespace stowage::check {
namespace {

bool occupiesNode(const kubeapi::Pod& pod) {
  return !pod.spec.node_name.empty() && !kubeapi::isTerminal(pod);
}

void fillCache(const snapshot::ClusterObjects& objects, scheduling::ClusterCache& cache) {
  for (const auto& node : objects.all<kubeapi::Node>()) cache.setNode(node);
  for (const auto& pod : objects.all<kubeapi::Pod>()) {
    if (occupiesNode(*pod)) cache.setPlaced(pod);
  }
  const auto added = []<typename T>(const std::shared_ptr<const T>& object) {
    return kubeapi::ObjectChange<T>{nullptr, object};
  };
  for (const auto& each : objects.all<kubeapi::PersistentVolumeClaim>())
    cache.setStorage(added(each));
  for (const auto& each : objects.all<kubeapi::PersistentVolume>()) cache.setStorage(added(each));
  for (const auto& each : objects.all<kubeapi::ReplicaSet>()) cache.setWorkload(added(each));
  for (const auto& each : objects.all<kubeapi::StatefulSet>()) cache.setWorkload(added(each));
  for (const auto& pod : objects.all<kubeapi::Pod>()) {
    if (pod->spec.node_name.empty() && snapshot::isActive(*pod)) cache.nodeBound().onAbsentPod(pod);
  }
  cache.nodeBound().update();
}

void checkNodeBoundPods(const snapshot::Snapshot& snapshot, std::vector<CheckFinding>& out) {
  scheduling::ClusterCache cache(snapshot.features);
  fillCache(snapshot.objects, cache);
  scheduling::NodeBoundPods& bound = cache.nodeBound();
  std::set<std::string> names;
  for (placement::NodeIndex node = 0; node < cache.nodeCount(); ++node) {
    if (!bound.roomOn(node).isShort()) continue;
    const base::Symbol& name = cache.nodeAt(node).name;
    for (const auto& [key, expected] : bound.expected().on(name)) {
      const std::string workload =
          key.kind.empty()
              ? snapshot::workloadNameOf(expected.workload->example())
              : fmt::format("{} {}/{}", key.kind.view(), key.ns.view(), key.name.view());
      names.insert(workload + " on " + name.str());
    }
    for (const scheduling::BoundPods& pods : bound.podsOn(node)) {
      for (const scheduling::CachedPod* pod : pods.running)
        names.insert(snapshot::workloadNameOf(*pod->pod) + " on " + name.str());
    }
  }
  if (names.empty()) return;
  out.push_back({Severity::kNote, "node-bound-pods",
                 fmt::format("some pods can run on only one node, which lacks the room for them "
                             "all to restart with a quarter more requests: {}",
                             input::firstFewNames({names.begin(), names.end()})),
                 "restart other pods of that node before you change these workloads, or give them "
                 "a PriorityClass above their neighbours (docs/guides/placement.md)"});
}

void checkReplicasOnOneNode(const snapshot::Snapshot& snapshot, std::vector<CheckFinding>& out) {
  planning::ReplicaSpreads spreads;
  for (const kubeapi::PodPtr& pod : snapshot.objects.all<kubeapi::Pod>()) {
    if (occupiesNode(*pod) && scheduling::isLastingServer(*pod))
      spreads.add(*pod, {pod->spec.node_name, {}});
  }
  spreads.addServices(snapshot.objects);
  std::vector<std::string> names;
  for (const planning::WorkloadSpread* workload : spreads.replicated()) {
    if (workload->isOnOneNode()) names.push_back(workload->name());
  }
  if (names.empty()) return;
  out.push_back(
      {Severity::kNote, "replicas-on-one-node",
       fmt::format("one node failure would stop all replicas of {}: {}",
                   explain::counted(names.size(), "workload"), input::firstFewNames(names)),
       "restart one replica while another node has room for it. To require a second node, add "
       "topologySpreadConstraints (docs/guides/placement.md)"});
}

}  // namespace

void checkPlacementRisks(const snapshot::Snapshot& snapshot, std::vector<CheckFinding>& out) {
  // With a single node, no other placement is possible.
  if (snapshot.objects.all<kubeapi::Node>().size() < 2) return;
  checkNodeBoundPods(snapshot, out);
  checkReplicasOnOneNode(snapshot, out);
}

}  // namespace stowage::check
