#include "replay/policies/random_choice.h"

#include <utility>

#include "placement/random/random.h"
#include "placement/selection/candidates.h"

namespace stowage::replay {

RandomChoice::RandomChoice(Cluster& cluster, std::uint64_t seed, std::size_t d,
                           std::unique_ptr<Score> score)
    : cluster_(cluster),
      rng_(seed),
      d_(d),
      score_(std::move(score)),
      cache_(cluster.state(), *this, {}, cluster.workload().shapes.size()) {}

Selection RandomChoice::select(const Workload::Pod& pod) {
  if (score_ != nullptr) {
    score_->arrived(pod.shape);
    score_->renewed();
  }
  const placement::Candidates nodes(cache_.index(pod.shape));
  const NodeIndex node = placement::selectRandom(nodes, d_, rng_, [&](NodeIndex candidate) {
    return score_ == nullptr ? -cluster_.state().requested(placement::kPods, candidate)
                             : score_->score(pod.shape, candidate);
  });
  if (node == placement::kNoNode || score_ == nullptr) return {node};
  return {node, score_->device(pod.shape, node)};
}

}  // namespace stowage::replay
