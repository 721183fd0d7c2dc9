// ReplicaExposure measures how many replicas a workload would lose with a node or its zone, if its
// next pod went there. The pod is exposed where that would be too many. Single-threaded.
#pragma once

#include <cstdint>
#include <vector>

#include "scheduling/cache/peers/peer_index.h"

namespace stowage::scheduling {

// Returns the zones, or null if the cluster has fewer than two zones.
const KeyDomains* severalZones(PeerIndex& peers);

class ReplicaExposure {
 public:
  // If this returns true, on() may be called until the cluster changes. Otherwise the pod is not
  // exposed on `best`, or on any node if that is kNoNode.
  bool prepare(PeerIndex& peers, const kubeapi::Pod& pod, placement::NodeIndex best);
  // Returns 0 unless the zone has all pods of the workload, or the node or zone would have at least
  // half of a StatefulSet. The result then grows with their number of replicas, and replicas on the
  // node outweigh those in the zone.
  [[nodiscard]] std::uint64_t on(placement::NodeIndex node) const;

 private:
  [[nodiscard]] std::uint64_t excess(std::uint64_t pods) const;

  const ReplicaCounts::Replicas* replicas_ = nullptr;
  const KeyDomains* zones_ = nullptr;  // Null if there are fewer than two zones.
  std::vector<std::uint32_t> in_zone_;
};

}  // namespace stowage::scheduling
