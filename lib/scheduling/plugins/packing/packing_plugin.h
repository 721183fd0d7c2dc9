// Packing: prefers the node on which the pod wastes least (placement/packing/packing.h). It learns
// the workload from the pods that arrive in its profile: their requests, and the nodes that they
// accept by their labels.
// Single-threaded.
#pragma once

#include <cstdint>
#include <memory>

#include "config/object_reader.h"
#include "config/yaml_writer.h"
#include "placement/packing/packing.h"
#include "scheduling/cache/cluster_cache.h"
#include "scheduling/framework/plugin.h"

namespace stowage::scheduling {

// See docs/configuration.md.
struct PackingArgs {
  placement::PackingMode mode = placement::PackingMode::kConsolidate;
  std::int64_t quantum = 0;       // thousandths of the mean node; 0: the built-in default
  double imbalance_weight = 2.0;  // factor of the change of imbalance
  std::int64_t window = 1024;     // arrivals that make up the target workload

  void read(config::ObjectReader& reader);
  void write(config::YamlWriter& out) const;
};

class PackingPlugin final : public ScorePlugin {
 public:
  // `cache` outlives the plugin.
  PackingPlugin(ClusterCache& cache, const PackingArgs& args);
  [[nodiscard]] placement::Normalise normalise() const override {
    return placement::Normalise::kSteps;
  }
  [[nodiscard]] std::int64_t score(const Shape& shape, const NodeView& node) override {
    return score_->score(node.info.index, shape.requests->amounts());
  }
  [[nodiscard]] bool rawBreaksTies() const override { return true; }
  void arrived(const Shape& shape) override;
  [[nodiscard]] std::size_t window() const override { return weights_.window; }
  void setArrivals(std::span<const Shape* const> shapes) override;
  bool renewed() override { return score_->renewIfStale(); }

 private:
  ClusterCache& cache_;
  const placement::PackingWeights weights_;
  std::unique_ptr<placement::PackingScore> score_;
};

}  // namespace stowage::scheduling
