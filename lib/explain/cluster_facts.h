// An immutable index of which pods are on each node, and how much they request. Building it takes
// time in proportion to the cluster's size, so build it once for many pods. The objects must
// outlive it.
#pragma once

#include <cstdint>
#include <unordered_map>
#include <vector>

#include "kubeapi/node.h"
#include "kubeapi/pod.h"
#include "kubeapi/resources.h"
#include "snapshot/cluster_objects.h"

namespace stowage::explain {

using base::Symbol;

struct NodeFacts {
  kubeapi::NodePtr node;
  std::vector<kubeapi::PodPtr> pods;            // The unfinished pods that are bound to the node.
  std::vector<kubeapi::PodPtr> nominated_pods;  // The pending pods nominated for the node.
  kubeapi::ResourceAmounts allocatable;
  kubeapi::ResourceAmounts requested;   // It has the same order as `allocatable`.
  kubeapi::SchedulerFeatures features;  // They decide how requests are counted.

  // Returns 0 for a resource that the node lacks.
  [[nodiscard]] std::int64_t allocatableOf(const Symbol& resource) const;
};

// Returns the facts of the node as if exactly these pods were bound to it.
NodeFacts factsOf(kubeapi::NodePtr node, std::vector<kubeapi::PodPtr> pods,
                  const kubeapi::SchedulerFeatures& features);

class ClusterFacts {
 public:
  ClusterFacts(const snapshot::ClusterObjects& objects, const kubeapi::SchedulerFeatures& features);

  [[nodiscard]] const snapshot::ClusterObjects& objects() const { return objects_; }
  [[nodiscard]] const kubeapi::SchedulerFeatures& features() const { return features_; }
  [[nodiscard]] const std::vector<NodeFacts>& nodes() const { return nodes_; }
  // Returns null if there is no such node.
  [[nodiscard]] const NodeFacts* find(const Symbol& node) const;

 private:
  const snapshot::ClusterObjects& objects_;
  kubeapi::SchedulerFeatures features_;
  std::vector<NodeFacts> nodes_;
  std::unordered_map<Symbol, std::size_t> node_indexes_;
};

}  // namespace stowage::explain
