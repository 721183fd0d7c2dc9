#include "simulation/rescheduling.h"

#include <unordered_set>

#include "simulation/pod_creation.h"
#include "simulation/pod_moves.h"

namespace stowage::simulation {

Rescheduling reschedule(const SavingScope& scope, const scheduling::Profile& profile,
                        Staying staying, const std::function<void(std::size_t)>& placed) {
  const Snapshot& snapshot = scope.snapshot();
  ClusterObjects before = scope.objects();
  before.removeWhere<kubeapi::Pod>([&](const kubeapi::Pod& pod) {
    return !isActive(pod) || pod.spec.node_name.empty() || !scope.stays(pod, staying);
  });
  VirtualCluster cluster(before, scope.routedTo(profile));
  NodeLoads loads(snapshot.objects, snapshot.features);
  std::uint64_t number = 0;
  for (const auto& pod : snapshot.objects.all<kubeapi::Pod>()) {
    if (!isActive(*pod)) continue;
    if (scope.stays(*pod, staying)) {
      loads.add(*pod, pod->spec.node_name);
    } else {
      createPod(cluster, before, recreated(*pod, ++number));
    }
  }
  Rescheduling found;
  std::unordered_set<Symbol> needed;
  for (const PodResult& result : cluster.schedule(placed)) {
    const kubeapi::ObjectMeta& meta = result.pod->meta;
    if (!result.node.empty()) {
      loads.add(*result.pod, result.node);
      continue;
    }
    needed.insert(snapshot.objects.find<kubeapi::Pod>(meta.ns, meta.name)->spec.node_name);
    if (++found.waiting > 1) continue;
    found.example = kubeapi::objectKey(meta);
    found.why = result.message;
  }
  found.loads = scope.settled(loads.all(), staying);
  for (NodeLoad& load : found.loads) load.in_use |= needed.contains(load.node);
  return found;
}

}  // namespace stowage::simulation
