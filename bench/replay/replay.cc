#include "replay/replay.h"

namespace stowage::replay {
namespace {

void add(Workload::Amounts& sums, const Workload::Amounts& amounts, std::int64_t sign) {
  for (std::size_t r = 0; r < sums.size(); ++r) sums[r] += sign * amounts[r];
}

bool isEmpty(const Cluster& cluster, NodeIndex node) {
  return cluster.state().requested(placement::kPods, node) == 0;
}

}  // namespace

Progress replay(const Workload& workload, const PolicyEntry& entry, std::uint64_t seed,
                const Observer& observer) {
  Cluster cluster(workload);
  const std::unique_ptr<Policy> policy = entry.make(cluster, seed);
  Progress progress;
  progress.arrived.resize(workload.resources.size());
  progress.allocated.resize(workload.resources.size());
  const auto countNode = [&](NodeIndex node, int sign) {
    progress.nodes += sign;
    progress.cost += sign * workload.costOf(workload.nodes[node].amounts);
  };
  for (const Workload::Event& event : workload.events) {
    const Workload::Pod& pod = workload.pods[event.pod];
    const Workload::Amounts& amounts = workload.shapes[pod.shape].amounts;
    if (event.departure) {
      const NodeIndex node = cluster.nodeOf(event.pod);
      if (node == placement::kNoNode) continue;
      cluster.remove(event.pod);
      if (isEmpty(cluster, node)) countNode(node, -1);
      add(progress.allocated, amounts, -1);
    } else {
      add(progress.arrived, amounts, 1);
      const Selection selected = policy->select(pod);
      if (selected.node == placement::kNoNode) {
        ++progress.failed;
      } else {
        if (isEmpty(cluster, selected.node)) countNode(selected.node, 1);
        cluster.place(event.pod, selected.node, selected.device);
        add(progress.allocated, amounts, 1);
        ++progress.placed;
      }
    }
    if (observer && !observer(event, progress, cluster)) break;
  }
  return progress;
}

}  // namespace stowage::replay
