// BestScore: the node with the highest score; of several, the first. Scores are cached per shape
// and node until the node changes, as in the scheduler.
#pragma once

#include <memory>
#include <span>

#include "placement/shape_cache.h"
#include "replay/policy.h"

namespace stowage::replay {

class BestScore final : public Policy, private placement::NodeRules {
 public:
  BestScore(Cluster& cluster, std::unique_ptr<Score> score);
  Selection select(const Workload::Pod& pod) override;

 private:
  placement::FilterResult check(placement::ShapeId shape, NodeIndex node) override {
    return cluster_.check(shape, node);
  }
  void score(placement::ShapeId shape, NodeIndex node, std::span<std::int64_t> raw) override {
    raw[0] = score_->score(shape, node);
  }

  Cluster& cluster_;
  std::unique_ptr<Score> score_;
  placement::ShapeCache cache_;
};

}  // namespace stowage::replay
