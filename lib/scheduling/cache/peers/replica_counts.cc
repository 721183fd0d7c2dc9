#include "scheduling/cache/peers/replica_counts.h"

#include <algorithm>
#include <array>

namespace stowage::scheduling {
namespace {

// Null: the pod does not count.
const base::Symbol* replicatingController(const kubeapi::Pod& pod) {
  static const std::array<base::Symbol, 3> kinds = {"ReplicaSet", "StatefulSet",
                                                    "ReplicationController"};
  if (pod.meta.deletion_time) return nullptr;
  for (const kubeapi::OwnerReference& owner : pod.meta.owners) {
    if (owner.controller && std::ranges::find(kinds, owner.kind) != kinds.end()) return &owner.uid;
  }
  return nullptr;
}

}  // namespace

void ReplicaCounts::podPlaced(const kubeapi::Pod& pod, placement::NodeIndex node) {
  const base::Symbol* controller = replicatingController(pod);
  if (controller == nullptr) return;
  Replicas& replicas = by_controller_[*controller];
  replicas.by_node.add(node);
  ++replicas.all;
}

void ReplicaCounts::podLeft(const kubeapi::Pod& pod, placement::NodeIndex node) {
  const base::Symbol* controller = replicatingController(pod);
  if (controller == nullptr) return;
  const auto found = by_controller_.find(*controller);
  if (found == by_controller_.end()) return;
  found->second.by_node.remove(node);
  if (--found->second.all == 0) by_controller_.erase(found);
}

ReplicaCounts::Count ReplicaCounts::siblingsOf(const kubeapi::Pod& pod,
                                               placement::NodeIndex node) const {
  const base::Symbol* controller = replicatingController(pod);
  if (controller == nullptr) return {};
  const auto found = by_controller_.find(*controller);
  if (found == by_controller_.end()) return {};
  return {found->second.by_node.at(node), found->second.all};
}

}  // namespace stowage::scheduling
