// Evacuation: nodes are cordoned and drained in a VirtualCluster, as an administrator would do it:
// controllers create the evicted pods again, and the scheduler finds other nodes for them. No pod
// is preempted. Belongs to one thread. Ownership: the objects outlive it.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "simulation/gangs.h"
#include "simulation/virtual_cluster.h"
#include "snapshot/pod_moves.h"

namespace stowage::planning {

using base::Symbol;

struct Move {
  kubeapi::PodPtr pod;  // as it was read
  Symbol from;
  Symbol to;        // empty: no other node takes it
  std::string why;  // The scheduler's message if `to` is empty.
};

class Evacuation {
 public:
  // Pods that wait take no part until placeWaitingPods().
  Evacuation(const snapshot::ClusterObjects& objects,
             const simulation::VirtualClusterOptions& options,
             snapshot::ReplacementOf replacement_of = {});

  // Call this only once. Pods that get no node are ignored afterwards.
  std::vector<Move> placeWaitingPods();

  // From now on, no claim serves an extended resource that device plugins offer.
  void keepToDevicePlugins();

  void cordon(const Symbol& node);
  void uncordon(const Symbol& node);

  struct Resident {
    kubeapi::PodPtr read;
    kubeapi::PodPtr now;  // itself, or the pod that stands for it in the cluster
  };
  // Those that a drain evicts: not the pods of DaemonSets and static pods.
  [[nodiscard]] std::vector<Resident>& podsOn(const Symbol& node) { return pods_[node]; }

  // Evicts the pods of a cordoned node at once.
  std::vector<Move> drain(const Symbol& node);
  // See VirtualCluster::scheduler().
  scheduling::Scheduler& scheduler() { return cluster_.scheduler(); }

 private:
  void recreate(const kubeapi::PodPtr& read);
  // Lets the scheduler decide, and notes the results in `moves_`.
  void schedule();

  const snapshot::ClusterObjects& objects_;
  const snapshot::ReplacementOf replacement_of_;
  const simulation::RunningGangs gangs_;
  simulation::VirtualCluster cluster_;
  std::unordered_map<Symbol, std::vector<Resident>> pods_;  // by node
  std::unordered_set<Symbol> cordoned_;
  std::uint64_t last_number_ = 0;

  // These describe the last drain.
  std::vector<Move> moves_;
  // In the order of `moves_`. It is null for a pod that is not simulated.
  std::vector<kubeapi::PodPtr> created_;
  // Maps the UID of a new pod to its index in `moves_` and `created_`.
  std::unordered_map<Symbol, std::size_t> places_;
};

}  // namespace stowage::planning
