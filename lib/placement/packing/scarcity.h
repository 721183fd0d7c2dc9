// Scarcity estimates which nodes other pods will need, so that a pod with a choice can avoid them.
// The estimate changes only in renew(). Until then, a new node gets the values of the node that had
// its slot before. Single-threaded.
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
    // Some pods fit on only a few nodes, because of their size or selectors. This is the share of
    // the node's free capacity that they will need if typical pods arrive until the cluster is
    // full.
    double demand = 0;
    // The part of it that comes from pods whose selectors allow none of the cheapest nodes.
    double expensive_demand = 0;
    // These are 1 for the last empty node that is so large, or that has one of its labels. They are
    // 0 while many such nodes are left, and do not depend on the typical pods.
    double last_of_size = 0;
    double last_of_pool = 0;
    bool rare_size = false;  // At most a third of all nodes, or only a handful, are as large.
    // Bit i is set if the selectors of typical pod i reject the node.
    std::uint64_t excluded_shapes = 0;
  };

  explicit Scarcity(const ResourceScale& scale) : scale_(scale) {}

  void renew(const ClusterFacts& facts, std::span<const NodeUsage::Node> nodes,
             std::span<const TypicalPod> pods);

  [[nodiscard]] const Node& at(NodeIndex node) const {
    return node < nodes_.size() ? nodes_[node] : unknown_;
  }
  // Returns log2(price on this node / price on the cheapest node) of the capacity that the pod
  // takes, as far as the pods that select this node will have to buy that capacity again.
  [[nodiscard]] double premium(NodeIndex index, const NodeUsage::Node& node,
                               const ResourceScale::Amounts& pod) const;
  // If half of a node's GPUs are free, they need half of its CPU, memory and pod slots. Returns
  // whether the pod would take some of that share of any scarce resource that it does not request.
  [[nodiscard]] bool strands(const NodeUsage::Node& node, const ResourceScale::Amounts& pod) const;
  [[nodiscard]] bool hasScarceResource(const NodeUsage::Node& node) const;

 private:
  void addDemand(std::span<const NodeUsage::Node> nodes, std::span<const TypicalPod> pods);
  void findCheapest(std::span<const NodeUsage::Node> nodes);
  [[nodiscard]] double relativePrice(const NodeUsage::Node& node,
                                     const ResourceScale::Amounts& pod) const;
  [[nodiscard]] bool isCheap(const NodeUsage::Node& node) const;
  void rankBySize(std::span<const NodeUsage::Node> nodes, NodeClass of);
  void rankByPool(std::span<const NodeUsage::Node> nodes, NodeClass of,
                  const ClusterFacts::PoolLabel& pool_of);

  const ResourceScale& scale_;
  std::vector<Node> nodes_;  // Indexed by node.
  Node unknown_;
  NodeUsage::Node cheapest_;  // The plain node on which mean pods cost least.
};

}  // namespace stowage::placement
