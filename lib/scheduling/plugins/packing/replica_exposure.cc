#include "scheduling/plugins/packing/replica_exposure.h"

#include "conventions/node_labels.h"

namespace stowage::scheduling {

const KeyDomains* severalZones(PeerIndex& peers) {
  static const Symbol zone(conventions::kZoneLabel);
  const KeyDomains* zones = peers.topology().domains(zone);
  // size() includes the entry for nodes without a zone, so two zones give a size of 3.
  return zones != nullptr && zones->size() > 2 ? zones : nullptr;
}

bool ReplicaExposure::prepare(PeerIndex& peers, const kubeapi::Pod& pod,
                              placement::NodeIndex best) {
  replicas_ = peers.replicas().siblingsOf(pod);
  if (replicas_ == nullptr) return false;
  zones_ = severalZones(peers);
  if (zones_ == nullptr) return replicas_->of_stateful_set;
  in_zone_.assign(zones_->size(), 0);
  for (const auto& [node, count] : replicas_->by_node.items()) {
    if (best == placement::kNoNode) best = node;
    // Except for a StatefulSet, one replica in another zone is enough. This usually ends the loop
    // early, even for a large workload.
    if (!replicas_->of_stateful_set && zones_->of()[node] != zones_->of()[best]) return false;
    in_zone_[zones_->of()[node]] += count;
  }
  return true;
}

std::uint64_t ReplicaExposure::excess(std::uint64_t pods) const {
  const bool too_many =
      replicas_->of_stateful_set ? 2 * (pods + 1) >= replicas_->all + 1 : pods == replicas_->all;
  return too_many ? pods : 0;
}

std::uint64_t ReplicaExposure::on(placement::NodeIndex node) const {
  const std::uint64_t of_node =
      replicas_->of_stateful_set ? excess(replicas_->by_node.at(node)) : 0;
  return (of_node << 32) + (zones_ == nullptr ? 0 : excess(in_zone_[zones_->of()[node]]));
}

}  // namespace stowage::scheduling
