#include "replay/policies/best_score.h"

#include <utility>

namespace stowage::replay {

BestScore::BestScore(Cluster& cluster, std::unique_ptr<Score> score)
    : cluster_(cluster),
      score_(std::move(score)),
      // A single score needs no common scale.
      cache_(cluster.state(), *this, {{.normalise = placement::Normalise::kNone, .weight = 1}},
             cluster.workload().shapes.size()) {}

Selection BestScore::select(const Workload::Pod& pod) {
  score_->arrived(pod.shape);
  if (score_->renewed()) cache_.forgetScores();
  const NodeIndex node = cache_.choose(pod.shape).node;
  if (node == placement::kNoNode) return {};
  return {node, score_->device(pod.shape, node)};
}

}  // namespace stowage::replay
