// StorageCapacityScore: the score of VolumeBinding. Compares nodes by the storage that is left
// there for the pod's new volumes; by default the node with the most wins. Only while the feature
// gate StorageCapacityScoring is on. Refers to the cache, which outlives it.
// Source: kube-scheduler plugins/volumebinding/volume_binding.go (Score) and scorer.go, v1.37.3.
#pragma once

#include <cstdint>
#include <vector>

#include "scheduling/cache/cluster_cache.h"
#include "scheduling/framework/plugin.h"
#include "scheduling/plugins/volume_binding/volume_binding_args.h"
#include "scheduling/volumes/volume_plan.h"

namespace stowage::scheduling {

class StorageCapacityScore final : public ScorePlugin {
 public:
  StorageCapacityScore(const ClusterCache& cache, const VolumeBindingArgs& args)
      : cache_(cache), curve_(curveOf(args.shape)) {}
  [[nodiscard]] bool applies(const Shape& shape) const override;
  [[nodiscard]] std::int64_t score(const Shape& shape, const NodeView& node) override;
  [[nodiscard]] std::uint64_t epoch(const Shape& shape) const override;

 private:
  const ClusterCache& cache_;
  const std::vector<placement::CurvePoint> curve_;
};

// Returns the mean score of the storage classes, from 0 to 100. If the plan binds existing volumes,
// only these count. Otherwise the pools that provision new volumes count. Returns 0 if the plan has
// neither.
std::int64_t storageScore(const VolumePlan& plan, std::span<const placement::CurvePoint> curve);

}  // namespace stowage::scheduling
