#include "planning/rules/outage_risk.h"

#include <string>
#include <unordered_map>

#include "conventions/node_labels.h"
#include "snapshot/pod_moves.h"

namespace stowage::planning {

OutageRisk outageRiskOf(std::span<const Placement> pods, const snapshot::ClusterObjects& objects) {
  struct Replicas {
    base::Symbol node;  // The node of the workload's first pod.
    std::size_t pods = 0;
    bool on_one_node = true;
    bool in_one_zone = true;
  };
  std::unordered_map<base::Symbol, base::Symbol> zones;
  for (const kubeapi::NodePtr& node : objects.all<kubeapi::Node>())
    zones[node->meta.name] = conventions::zoneOf(*node);
  std::unordered_map<std::string, Replicas> workloads;
  for (const auto& [pod, node] : pods) {
    if (node.empty() || snapshot::mobilityOf(*pod) != snapshot::Mobility::kMoves ||
        snapshot::isControlledBy(*pod, "Job"))
      continue;
    Replicas& replicas =
        workloads.try_emplace(snapshot::replicasKeyOf(*pod), Replicas{node}).first->second;
    ++replicas.pods;
    replicas.on_one_node &= node == replicas.node;
    replicas.in_one_zone &= zones[node] == zones[replicas.node];
  }
  OutageRisk risk;
  for (const auto& [key, replicas] : workloads) {
    if (replicas.pods < 2) continue;
    risk.by_node += replicas.on_one_node ? 1 : 0;
    risk.by_zone += replicas.in_one_zone ? 1 : 0;
  }
  return risk;
}

}  // namespace stowage::planning
