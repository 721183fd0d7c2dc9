#include "scheduling/cache/peers/replica_counts.h"

#include <algorithm>
#include <array>

namespace stowage::scheduling {
namespace {

// Returns null if the pod is terminating or has no controller of these kinds.
const kubeapi::OwnerReference* replicatingController(const kubeapi::Pod& pod) {
  static const std::array<base::Symbol, 3> kinds = {"ReplicaSet", "StatefulSet",
                                                    "ReplicationController"};
  if (pod.meta.deletion_time) return nullptr;
  for (const kubeapi::OwnerReference& owner : pod.meta.owners) {
    if (owner.controller && std::ranges::find(kinds, owner.kind) != kinds.end()) return &owner;
  }
  return nullptr;
}

}  // namespace

void ReplicaCounts::podPlaced(const kubeapi::Pod& pod, placement::NodeIndex node) {
  const kubeapi::OwnerReference* controller = replicatingController(pod);
  if (controller == nullptr) return;
  Replicas& replicas = by_controller_[controller->uid];
  replicas.by_node.add(node);
  if (++replicas.all == 1) replicas.of_stateful_set = controller->kind.view() == "StatefulSet";
}

void ReplicaCounts::podLeft(const kubeapi::Pod& pod, placement::NodeIndex node) {
  const kubeapi::OwnerReference* controller = replicatingController(pod);
  if (controller == nullptr) return;
  const auto found = by_controller_.find(controller->uid);
  if (found == by_controller_.end()) return;
  found->second.by_node.remove(node);
  if (--found->second.all == 0) by_controller_.erase(found);
}

const ReplicaCounts::Replicas* ReplicaCounts::siblingsOf(const kubeapi::Pod& pod) const {
  const kubeapi::OwnerReference* controller = replicatingController(pod);
  if (controller == nullptr) return nullptr;
  const auto found = by_controller_.find(controller->uid);
  return found == by_controller_.end() ? nullptr : &found->second;
}

}  // namespace stowage::scheduling
