// FuturePods knows the pods that do not exist now, but will come: the next run of a finished Job,
// the user of a claim that is bound to a zone, and the replicas that a HorizontalPodAutoscaler may
// add. It compares requests, node selectors, taints and the zones of volumes. It never changes, so
// it is thread safe. The snapshot outlives it.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

#include "kubeapi/resources.h"
#include "planning/rules/node_change.h"
#include "snapshot/snapshot.h"

namespace stowage::planning {

// A failed pod of a ReplicaSet or DaemonSet does not run again, because it has been replaced.
bool mayRunAgain(const kubeapi::Pod& pod);

class FuturePods {
 public:
  explicit FuturePods(const snapshot::Snapshot& snapshot);

  struct Stranded {
    std::string name;                 // This is a workload or a claim.
    kubeapi::PodPtr pod;              // It is null for a claim.
    std::vector<base::Symbol> nodes;  // The removed nodes on which it fits today.
  };
  // Returns those that would find a node today, but none after the change. The result is empty
  // beside a node autoscaler, which adds a node for them.
  [[nodiscard]] std::vector<Stranded> strandedBy(const NodeChange& change) const;
  // Returns the workloads that lose capacity which they need to reach their maxReplicas.
  [[nodiscard]] std::vector<std::string> limitedBy(const NodeChange& change) const;

 private:
  struct Future {
    std::string name;
    kubeapi::PodPtr pod;
    kubeapi::ResourceAmounts requests = {};
    std::vector<kubeapi::PersistentVolumePtr> volumes = {};
    std::int64_t count = 1;
  };
  struct Room {
    kubeapi::NodePtr node;
    kubeapi::ResourceAmounts free;
  };

  void findFinishedPodsAndClaims();
  void findAutoscaledPods();
  [[nodiscard]] kubeapi::ResourceAmounts requestsOf(const kubeapi::Pod& pod) const;
  void take(const kubeapi::Pod& pod, Room& room) const;
  [[nodiscard]] std::vector<Room> roomsAfter(const NodeChange& change) const;
  // Both count at most Future::count pods.
  static std::int64_t slotsOn(const Future& future, const Room& room);
  static std::int64_t slotsIn(const Future& future, const std::vector<Room>& rooms);

  const snapshot::Snapshot& snapshot_;
  std::vector<Future> returning_;
  std::vector<Future> autoscaled_;
  std::vector<Room> rooms_;
  std::unordered_map<base::Symbol, std::size_t> room_of_node_;
};

}  // namespace stowage::planning
