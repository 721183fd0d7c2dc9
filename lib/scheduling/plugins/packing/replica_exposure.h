// ReplicaExposure: what the loss of a node or of its zone would take of a workload, if its next pod
// went there. Single-threaded.
#pragma once

#include <cstdint>
#include <vector>

#include "scheduling/cache/peers/peer_index.h"

namespace stowage::scheduling {

// Null: the cluster has fewer than two zones.
const KeyDomains* severalZones(PeerIndex& peers);

class ReplicaExposure {
 public:
  // If this returns true, on() may be called until the cluster changes. Otherwise the pod is not
  // exposed on `best`, or on any node if that is kNoNode.
  bool prepare(PeerIndex& peers, const kubeapi::Pod& pod, placement::NodeIndex best);
  // 0, unless the zone has all pods, or node or zone would have half of a StatefulSet. Then it
  // grows with their pods, and those of the node count first.
  [[nodiscard]] std::uint64_t on(placement::NodeIndex node) const;

 private:
  [[nodiscard]] std::uint64_t excess(std::uint64_t pods) const;

  const ReplicaCounts::Replicas* replicas_ = nullptr;
  const KeyDomains* zones_ = nullptr;  // null: there are fewer than two
  std::vector<std::uint32_t> in_zone_;
};

}  // namespace stowage::scheduling
