// NodeUsage: what each node has and what is free on it, as Packing sees it. A node without workload
// pods is empty, and what terminating pods hold counts as free. Single-threaded.
#pragma once

#include <cstdint>
#include <vector>

#include "placement/cluster_state.h"
#include "placement/packing/cluster_facts.h"
#include "placement/packing/resource_scale.h"

namespace stowage::placement {

class NodeUsage {
 public:
  static constexpr std::size_t kMostKinds = 64;

  struct Node {
    bool present = false;
    bool in_use = false;
    bool tainted = false;  // known of empty nodes only
    bool has_evicted_pod = false;
    NodeClass node_class = kPlain;
    // Equal for empty nodes with the same amounts and price. kMostKinds: it has none.
    std::size_t empty_kind = kMostKinds;
    std::int64_t workload_pods = 0;
    double pinned_share = 0;  // of the workload pods
    double price = 0;
    ResourceScale::Amounts allocatable{};
    ResourceScale::Amounts free{};
    double free_capacity = 0;
    std::uint64_t version = 0;  // ClusterState::nodeVersion()
  };
  // Of the nodes of one class. Capacities are whole numbers, so that sums are exact.
  struct Sums {
    std::int64_t capacity = 0;
    std::int64_t in_use = 0;     // capacity of these nodes
    std::int64_t requested = 0;  // on them
  };

  // All three outlive it.
  NodeUsage(const ClusterState& state, const ClusterFacts& facts, const ResourceScale& scale)
      : state_(state), facts_(facts), scale_(scale) {}

  // Reads all nodes: the scale has changed.
  void renew();
  // Reads the nodes that have changed. False: one has a resource that the scale does not know.
  bool update();

  // As it is now. An absent node is not in use.
  const Node& at(NodeIndex node) {
    if (node >= nodes_.size() || nodes_[node].version != state_.nodeVersion(node)) read(node);
    return nodes_[node];
  }
  // By slot, and their sums, as of renew() or update().
  [[nodiscard]] const std::vector<Node>& all() const { return nodes_; }
  [[nodiscard]] const std::array<Sums, kNodeClasses>& sums() const { return sums_; }
  [[nodiscard]] std::int64_t workloadPods() const { return workload_pods_; }

 private:
  void read(NodeIndex index);
  std::size_t kindOf(const Node& node);
  void count(const Node& node, std::int64_t sign);

  const ClusterState& state_;
  const ClusterFacts& facts_;
  const ResourceScale& scale_;
  std::vector<Node> nodes_;
  std::vector<Node> kinds_;
  std::array<Sums, kNodeClasses> sums_{};
  std::int64_t workload_pods_ = 0;
  std::uint64_t version_ = 0;
  std::vector<NodeIndex> changed_;     // scratch
  ClusterFacts::Occupancy occupancy_;  // scratch
};

}  // namespace stowage::placement
