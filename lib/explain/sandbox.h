// A Sandbox applies remedies for one pod and one node to a simulated cluster. Its destructor undoes
// all changes. It is not thread safe, and the cluster must outlive it.
#pragma once

#include <vector>

#include "explain/remedies/remedies.h"
#include "simulation/virtual_cluster.h"

namespace stowage::explain {

class Sandbox {
 public:
  // `target` is the node that should take the pod.
  Sandbox(simulation::VirtualCluster& cluster, kubeapi::PodPtr pod, NodeFacts target);
  ~Sandbox() { undo(steps_.size()); }
  Sandbox(const Sandbox&) = delete;
  Sandbox& operator=(const Sandbox&) = delete;

  void apply(const Remedy& remedy);
  void undo(std::size_t count);  // Undoes the last `count` remedies.

  // These include the changes of the applied remedies.
  [[nodiscard]] const kubeapi::Pod& pod() const { return *pod_; }
  [[nodiscard]] const NodeFacts& target() const { return target_; }
  // Simulates scheduling the pod without preemption. The result has details only for the target
  // node.
  [[nodiscard]] scheduling::PodInspection inspect() const;
  // Returns the changes of all applied remedies. The change of the pod comes last.
  [[nodiscard]] std::vector<scheduling::ResourceChange> changes() const;

 private:
  struct Applied {
    kubeapi::PodPtr pod;  // The pod before the remedy.
    NodeFacts target;     // The target node before the remedy.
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
