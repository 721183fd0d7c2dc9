// Decides whether surge pods take capacity that other pods need, by running the scheduler on a copy
// of the cluster. The copy is only built if there are pods that could compete. Not thread safe.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <span>

#include "drains/drain_signs.h"
#include "drains/vocabulary.h"
#include "simulation/virtual_cluster.h"

namespace stowage::drains {

// A scheduler has found no free capacity for the pod. Placeholders of negative priority do not
// count.
bool isWaitingForCapacity(const kubeapi::Pod& pod);

// Returns the UIDs of the surge pods that must give way, each with a pod that needs its capacity.
// Capacity goes first to the replicas of services, then to the surge pods `for_drains`, then to
// other pods such as those of Jobs, and last to the surge pods `for_cordons`.
std::map<Symbol, kubeapi::PodPtr> surgePodsInTheWay(const MoveRules& rules,
                                                    std::span<const kubeapi::PodPtr> for_drains,
                                                    std::span<const kubeapi::PodPtr> for_cordons);

// A cheap test of whether another scheduler could preempt pods for the surge pod of this pod.
bool surgeMayPreempt(const MoveRules& rules, const kubeapi::Pod& pod);

// Answers questions about pods that are not released yet. The rules and signs outlive it.
class SurgeCapacity {
 public:
  SurgeCapacity(const MoveRules& rules, const DrainSigns& signs) : rules_(rules), signs_(signs) {}

  // Runs kube-scheduler's preemption algorithm for the surge pod.
  std::optional<planning::ReleaseRefusal> whyWouldPreempt(const kubeapi::PodPtr& pod);
  // Returns whether the surge pod would compete with pods that are pending or about to be evicted.
  // Later calls count this surge pod. Ask for the pods of draining nodes first.
  bool isScarce(const kubeapi::PodPtr& pod);
  // Returns whether the capacity suffices only for the surge pod or for the other pods of its node.
  // A drain would evict them all, and the surge pod could then no longer give way.
  bool displacesNeighbours(const kubeapi::PodPtr& pod);
  // Makes displacesNeighbours() count the surge pod of a pod that has just been released.
  void addRelease(const kubeapi::PodPtr& pod) { new_releases_.push_back(pod); }

 private:
  void placeEvictablePods(bool of_draining_nodes);

  const MoveRules& rules_;
  const DrainSigns& signs_;
  std::unique_ptr<simulation::VirtualCluster> with_preemption_;
  std::unique_ptr<simulation::VirtualCluster> after_evictions_;
  std::unique_ptr<simulation::VirtualCluster> before_evictions_;
  std::vector<kubeapi::PodPtr> new_releases_;
  bool counts_drains_ = false;
  bool counts_cordons_ = false;
  bool has_competitors_ = false;
};

}  // namespace stowage::drains
