// ReplicaCounts counts the non-terminating pods of each ReplicaSet, StatefulSet and
// ReplicationController by node. The revisions of a Deployment are counted separately, because the
// old one will be removed. Single-threaded value.
#pragma once

#include <cstdint>
#include <unordered_map>

#include "kubeapi/pod.h"
#include "scheduling/cache/peers/sparse_counts.h"

namespace stowage::scheduling {

class ReplicaCounts {
 public:
  struct Replicas {
    SparseCounts by_node;
    std::uint32_t all = 0;
    bool of_stateful_set = false;
    friend bool operator==(const Replicas&, const Replicas&) = default;
  };

  void podPlaced(const kubeapi::Pod& pod, placement::NodeIndex node);
  void podLeft(const kubeapi::Pod& pod, placement::NodeIndex node);
  // Returns the counts for this pod's controller, or null if it has no placed pods. Valid until the
  // next change.
  [[nodiscard]] const Replicas* siblingsOf(const kubeapi::Pod& pod) const;

  friend bool operator==(const ReplicaCounts&, const ReplicaCounts&) = default;

 private:
  std::unordered_map<base::Symbol, Replicas> by_controller_;  // Keyed by the controller's UID.
};

}  // namespace stowage::scheduling
