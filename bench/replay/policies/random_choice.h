// RandomChoice: the scheduler's policy Random, the best of d nodes drawn at random among those on
// which the pod fits. By a score, or by the fewest pods.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>

#include "base/rng.h"
#include "placement/shape_cache.h"
#include "replay/policy.h"

namespace stowage::replay {

class RandomChoice final : public Policy, private placement::NodeRules {
 public:
  // `score` null: the fewest pods.
  RandomChoice(Cluster& cluster, std::uint64_t seed, std::size_t d, std::unique_ptr<Score> score);
  Selection select(const Workload::Pod& pod) override;

 private:
  placement::FilterResult check(placement::ShapeId shape, NodeIndex node) override {
    return cluster_.check(shape, node);
  }
  void score(placement::ShapeId /*shape*/, NodeIndex /*node*/,
             std::span<std::int64_t> /*raw*/) override {}

  Cluster& cluster_;
  base::Rng rng_;
  const std::size_t d_;
  std::unique_ptr<Score> score_;
  placement::ShapeCache cache_;  // of where pods fit
};

}  // namespace stowage::replay
