// Random: the best of d feasible nodes drawn at random (placement/random/random.h), for load that
// requests do not show. "Best" is the node with the fewest pods for its capacity, the one with the
// fewest pods, or the one that a score rates highest. The seed and the pod's uid decide which nodes
// are drawn. Cost: about d nodes for each pod, however many nodes are feasible. Single-threaded;
// reads the ClusterCache, which outlives it.
#pragma once

#include <memory>
#include <vector>

#include "scheduling/framework/registry.h"
#include "scheduling/plugins/random/random_args.h"

namespace stowage::scheduling {

class RandomPlugin final : public SelectionPlugin {
 public:
  explicit RandomPlugin(const Handle& handle);
  Selection select(const kubeapi::Pod& pod, const Shape& shape,
                   const placement::Candidates& nodes) override;
  SelectionReason explain(const kubeapi::Pod& pod, const Shape& shape,
                          const placement::Candidates& nodes) override;
  [[nodiscard]] bool readsImages() const override {
    return score_ != nullptr && score_->readsImages();
  }
  void arrived(const Shape& shape) override {
    if (score_ != nullptr) score_->arrived(shape);
  }
  [[nodiscard]] std::size_t window() const override {
    return score_ == nullptr ? 0 : score_->window();
  }
  void setArrivals(std::span<const Shape* const> shapes) override {
    if (score_ != nullptr) score_->setArrivals(shapes);
  }

 private:
  [[nodiscard]] std::vector<placement::NodeIndex> draw(const kubeapi::Pod& pod,
                                                       const placement::Candidates& nodes) const;
  [[nodiscard]] std::int64_t capacity(placement::NodeIndex node) const;
  // Rates a node for the pod. Higher is better.
  std::int64_t worth(const Shape& shape, placement::NodeIndex node);

  const RandomArgs args_;
  const bool per_capacity_;
  const ClusterCache& cache_;
  std::unique_ptr<ScorePlugin> score_;  // Null if nodes are compared by their number of pods.
};

}  // namespace stowage::scheduling
