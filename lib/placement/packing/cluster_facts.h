// ClusterFacts: what Packing needs to know of a cluster beyond the sums of ClusterState. The
// scheduler answers from its cache, a replay from its trace.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "placement/cluster_state.h"

namespace stowage::placement {

// The nodes that a pod accepts by their labels. Immutable.
class AcceptedNodes {
 public:
  virtual ~AcceptedNodes() = default;
  [[nodiscard]] virtual bool accepts(NodeIndex node) const = 0;
};

// A pod's node selector and required node affinity.
struct NodeSelection {
  std::uint64_t key = 0;  // equal for pods that accept the same nodes; 0: it accepts all
  std::function<std::shared_ptr<const AcceptedNodes>()> nodes = {};  // called for new keys only
};

class ClusterFacts {
 public:
  // DaemonSet pods and static pods come with their node, and terminating pods are about to leave
  // it. All others are workload pods.
  struct Occupancy {
    std::int64_t workload_pods = 0;
    std::int64_t pinned_pods = 0;              // those of them that may never be moved
    std::vector<const Requests*> terminating;  // valid until the next call
    bool has_evicted_pod = false;              // among the terminating ones
  };
  using VisitPod = std::function<void(const Requests&, const NodeSelection&)>;
  // A label that divides the nodes into pools: the number of each slot's value, below kMostPools.
  using PoolLabel = std::vector<std::uint8_t>;
  static constexpr std::size_t kMostPools = 16;

  virtual ~ClusterFacts() = default;
  // Packing is about to take a snapshot. Prices and pools may change now, and at no other time.
  virtual void renew() {}

  virtual void occupancyOf(NodeIndex node, Occupancy& out) const = 0;
  // The workload pods on all nodes, whichever scheduler has placed them.
  virtual void visitWorkloadPods(const VisitPod& visit) const = 0;
  [[nodiscard]] virtual const std::vector<PoolLabel>& poolLabels() const = 0;
  // Pods need a toleration to go there.
  [[nodiscard]] virtual bool isTainted(NodeIndex /*node*/) const { return false; }

  // An extended resource without a weight is scarce if some nodes lack it, and at most this share
  // of them has it.
  [[nodiscard]] virtual double scarceUpTo(ResourceId /*resource*/) const { return 0.5; }

  // The price of one unit of a resource, and of a node. Only their ratios matter.
  [[nodiscard]] virtual double weightOf(ResourceId resource) const = 0;
  [[nodiscard]] virtual double priceOf(NodeIndex node) const = 0;
};

}  // namespace stowage::placement
