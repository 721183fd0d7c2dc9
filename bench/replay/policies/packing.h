// Packing: the scheduler's own score, with the facts of a trace. A trace has no DaemonSets, its
// pods leave at once, and the kind of a node is its only label.
#pragma once

#include <cstdint>
#include <vector>

#include "placement/packing/cluster_facts.h"
#include "placement/packing/packing.h"
#include "replay/policy.h"

namespace stowage::replay {

class Packing final : public Score, private placement::ClusterFacts {
 public:
  Packing(Cluster& cluster, const placement::PackingWeights& weights);

  void arrived(std::uint32_t shape) override {
    score_.arrived(cluster_.requests(shape), selections_[shape]);
  }
  bool renewed() override { return score_.renewIfStale(); }
  std::int64_t score(std::uint32_t shape, NodeIndex node) override {
    return score_.score(node, cluster_.requests(shape));
  }

 private:
  void occupancyOf(NodeIndex node, Occupancy& out) const override;
  void visitWorkloadPods(const VisitPod& visit) const override;
  [[nodiscard]] const std::vector<PoolLabel>& poolLabels() const override { return labels_; }
  [[nodiscard]] double weightOf(placement::ResourceId resource) const override;
  [[nodiscard]] double priceOf(NodeIndex node) const override;

  const Cluster& cluster_;
  std::vector<placement::NodeSelection> selections_;  // [shape]
  std::vector<PoolLabel> labels_;
  placement::PackingScore score_;
};

}  // namespace stowage::replay
