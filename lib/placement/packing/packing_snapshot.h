// PackingSnapshot holds what Packing knows about the whole cluster, such as the typical pods and
// the scarce nodes. Every placement would change these estimates slightly and invalidate all cached
// scores, so they are renewed only from time to time. The usage of each node is always current.
// Single-threaded.
#pragma once

#include <array>
#include <cstdint>

#include "placement/cluster_state.h"
#include "placement/devices.h"
#include "placement/packing/cluster_facts.h"
#include "placement/packing/fragmentation.h"
#include "placement/packing/node_usage.h"
#include "placement/packing/opening.h"
#include "placement/packing/packing_weights.h"
#include "placement/packing/resource_scale.h"
#include "placement/packing/scarcity.h"
#include "placement/packing/typical_pods.h"

namespace stowage::placement {

class PackingSnapshot {
 public:
  // `state`, `facts` and `devices` must outlive the snapshot. `devices` may be null.
  PackingSnapshot(ClusterState& state, ClusterFacts& facts, const PackingWeights& weights,
                  const Devices* devices);

  void arrived(const Requests& requests, const NodeSelection& selection);
  // Renews the snapshot and returns true if the number of pods has quadrupled, a window of pods has
  // arrived, or the nodes or their usage have changed by a 64th of the cluster.
  bool renewIfStale();
  void renew();
  void setDevices(const Devices* devices);

  // Increases with every renewal. It is 0 before the first one.
  [[nodiscard]] std::uint64_t generation() const { return generation_; }
  [[nodiscard]] const ClusterState& state() const { return state_; }
  [[nodiscard]] const PackingWeights& weights() const { return weights_; }
  [[nodiscard]] const ResourceScale& scale() const { return scale_; }
  [[nodiscard]] const Fragmentation& fragmentation() const { return fragmentation_; }
  [[nodiscard]] const Scarcity& scarcity() const { return scarcity_; }
  [[nodiscard]] const Opening& opening() const { return opening_; }
  [[nodiscard]] const std::vector<NodeIndex>& nodesInUse() const { return usage_.inUse(); }
  // The result is valid until the next call.
  [[nodiscard]] const NodeUsage::Node& usageOf(NodeIndex node) { return usage_.at(node); }

  // Returns whether `node` is fuller than `other`, and both have accelerators or neither has.
  [[nodiscard]] bool isFullerAndAlike(NodeIndex node, NodeIndex other);
  [[nodiscard]] std::int64_t meanPodsThatFit(const NodeUsage::Node& node) const;

 private:
  [[nodiscard]] bool isStale() const;

  ClusterState& state_;
  ClusterFacts& facts_;
  const PackingWeights weights_;
  TypicalPods typical_pods_;
  ResourceScale scale_;
  NodeUsage usage_;
  Fragmentation fragmentation_;
  Scarcity scarcity_;
  Opening opening_;
  std::uint64_t generation_ = 0;
  std::uint64_t arrivals_ = 0;
  std::uint64_t arrivals_at_next_renewal_ = 0;
  std::array<NodeUsage::Sums, kNodeClasses> sums_at_renewal_{};
};

}  // namespace stowage::placement
