// Evacuation: nodes are cordoned and drained in a VirtualCluster, as an administrator would do it:
// controllers create the evicted pods again, and the scheduler finds other nodes for them. Pods
// that wait already take no part, and none is preempted. Belongs to one thread. Ownership: the
// snapshot outlives it.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

#include "scheduling/preemption/disruption_budgets.h"
#include "simulation/policies.h"
#include "simulation/snapshot.h"
#include "simulation/virtual_cluster.h"

namespace stowage::simulation {

struct Move {
  kubeapi::PodPtr pod;  // as it ran before
  Symbol from;
  Symbol to;        // empty: no other node takes it
  std::string why;  // then, in the scheduler's words
};

// A pod that cannot be evicted, or that nobody creates again.
struct Obstacle {
  kubeapi::PodPtr pod;
  std::string why;
};

class Evacuation {
 public:
  // `policy`: as for optionsFor().
  Evacuation(const Snapshot& snapshot, const Policy* policy);

  [[nodiscard]] std::vector<Obstacle> obstaclesOn(const Symbol& node) const;

  void cordon(const Symbol& node) { setUnschedulable(node, true); }
  void uncordon(const Symbol& node) { setUnschedulable(node, false); }
  // Evicts the pods of a cordoned node. At most once for each node.
  std::vector<Move> drain(const Symbol& node);

 private:
  void setUnschedulable(const Symbol& node, bool unschedulable);
  [[nodiscard]] std::string whyNotEvicted(const kubeapi::Pod& pod) const;

  const Snapshot& snapshot_;
  VirtualCluster cluster_;
  scheduling::DisruptionBudgets budgets_;
  std::unordered_map<Symbol, std::vector<kubeapi::PodPtr>> pods_;  // that run, by node
  std::unordered_map<Symbol, kubeapi::NodePtr> cordoned_;          // as the VirtualCluster has them
  std::uint64_t last_number_ = 0;
};

}  // namespace stowage::simulation
