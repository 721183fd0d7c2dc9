// Scarcity: which nodes other pods will need, and a pod that can go elsewhere should leave alone.
// A snapshot; nodes that come later count by their slot until the next one. Single-threaded.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "placement/packing/cluster_facts.h"
#include "placement/packing/node_usage.h"
#include "placement/packing/resource_scale.h"
#include "placement/packing/typical_pods.h"

namespace stowage::placement {

class Scarcity {
 public:
  struct Node {
    // The share of its free capacity that pods will need that fit on few other nodes, by their
    // labels or their size, if pods go on to come as typical ones until the cluster is full.
    double demand = 0;
    // Of an empty node, whatever pods have come: 1 for the last one that is so large, and for the
    // last one that has one of its labels; 0 while many others are left.
    double last_of_size = 0;
    double last_of_pool = 0;
    bool rare_size = false;      // at most a third of all nodes are as large, or a handful
    std::uint64_t refusing = 0;  // the first 64 typical pods whose labels it lacks, a bit each
  };

  explicit Scarcity(const ResourceScale& scale) : scale_(scale) {}

  void renew(const ClusterFacts& facts, std::span<const NodeUsage::Node> nodes,
             std::span<const TypicalPod> pods);

  [[nodiscard]] const Node& at(NodeIndex node) const {
    return node < nodes_.size() ? nodes_[node] : unknown_;
  }
  // Whether the pod leaves less of the node's cpu, memory or pods than the share that belongs to
  // what is free of a scarce resource that it does not request.
  [[nodiscard]] bool strands(const NodeUsage::Node& node, const ResourceScale::Amounts& pod) const;
  [[nodiscard]] bool hasScarceResource(const NodeUsage::Node& node) const;

 private:
  void addDemand(std::span<const NodeUsage::Node> nodes, std::span<const TypicalPod> pods);
  void rankBySize(std::span<const NodeUsage::Node> nodes, NodeClass of);
  void rankByPool(std::span<const NodeUsage::Node> nodes, NodeClass of,
                  const ClusterFacts::PoolLabel& pool_of);

  const ResourceScale& scale_;
  std::vector<Node> nodes_;  // [slot]
  Node unknown_;
};

}  // namespace stowage::placement
