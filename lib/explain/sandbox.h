// Sandbox: a cluster in memory on which remedies for one pod and one node are tried and taken back.
// What it changed is undone when it ends. Not thread safe. Ownership: cluster and facts outlive it.
#pragma once

#include <vector>

#include "explain/remedies/remedies.h"
#include "simulation/virtual_cluster.h"

namespace stowage::explain {

class Sandbox {
 public:
  // `target`: the node that is to take the pod.
  Sandbox(simulation::VirtualCluster& cluster, kubeapi::PodPtr pod, NodeFacts target);
  ~Sandbox() { undo(steps_.size()); }
  Sandbox(const Sandbox&) = delete;
  Sandbox& operator=(const Sandbox&) = delete;

  void apply(const Remedy& remedy);
  void undo(std::size_t count);  // the last ones

  // As they are now.
  [[nodiscard]] const kubeapi::Pod& pod() const { return *pod_; }
  [[nodiscard]] const NodeFacts& target() const { return target_; }
  // What the scheduler does with the pod, without looking for pods to evict. Of the nodes, the
  // result has only the target.
  [[nodiscard]] scheduling::PodInspection inspect() const;
  // All of them, the one of the pod last.
  [[nodiscard]] std::vector<scheduling::ResourceChange> changes() const;

 private:
  struct Applied {
    kubeapi::PodPtr pod;  // before it
    NodeFacts target;     // before it
    std::vector<scheduling::ResourceChange> changes;
  };
  void send(const scheduling::ResourceChange& change);

  simulation::VirtualCluster& cluster_;
  const kubeapi::PodPtr original_;
  kubeapi::PodPtr pod_;
  NodeFacts target_;
  std::vector<Applied> steps_;
};

}  // namespace stowage::explain
