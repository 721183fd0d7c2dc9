// VolumeBinding (the filter; storage_capacity_score.h has the score): claims that are bound must be
// usable from the node; claims that wait for the scheduler must find a volume, or a class that can
// make one there. VolumeBinder (volume_binder.h) binds the claims once a node is chosen. Refers to
// the cache, which outlives it. Source: kube-scheduler plugins/volumebinding, v1.36.3.
#pragma once

#include "scheduling/cache/cluster_cache.h"
#include "scheduling/framework/plugin.h"
#include "scheduling/plugins/volume_binding/volume_binding_args.h"
#include "scheduling/volumes/volume_plan.h"

namespace stowage::scheduling {

class VolumeBinding final : public FilterPlugin {
 public:
  explicit VolumeBinding(const ClusterCache& cache) : cache_(cache) {}
  [[nodiscard]] bool applies(const Shape& shape) const override;
  [[nodiscard]] std::uint64_t epoch(const Shape& shape) const override;
  [[nodiscard]] std::optional<PreFilterRejection> preFilter(const kubeapi::Pod& pod,
                                                            const Shape& shape) const override;
  [[nodiscard]] placement::FilterResult check(const Shape& shape, const NodeView& node,
                                              std::uint8_t rule) const override;
  void reasons(const Shape& shape, const NodeView& node, const placement::FilterResult& result,
               std::vector<std::string>& out) const override;
  [[nodiscard]] ReasonCode reasonCode(const placement::FilterResult& result) const override;
  void describe(const Shape& shape, const NodeView& node, FilterFacts& facts) const override;
  void assume(const kubeapi::Pod& pod, const Shape& shape, const NodeView& node,
              Trial& trial) const override;
  [[nodiscard]] EventSet events() const override;
  [[nodiscard]] bool queueingHint(const Shape& shape, const ClusterEvent& event) const override;

 private:
  const ClusterCache& cache_;
};

// What has to be written for a pod of the shape on a node that check() accepted; empty when its
// volumes are bound, or when it has none.
VolumePlan planVolumes(const ClusterCache& cache, const Shape& shape, const NodeView& node);

}  // namespace stowage::scheduling
