// DynamicResources (the filter and the score): allocated claims must be available on the node, and
// the allocator must find devices there for all others. ClaimChecks runs before and after the
// filter, and ClaimBinder writes the claims once a node is chosen. Source of the semantics:
// kube-scheduler plugins/dynamicresources, v1.37.3.
#pragma once

#include "scheduling/cache/cluster_cache.h"
#include "scheduling/framework/plugin.h"
#include "scheduling/plugins/dynamic_resources/device_searches.h"

namespace stowage::scheduling {

class DynamicResources final : public FilterPlugin {
 public:
  explicit DynamicResources(const ClusterCache& cache) : devices_(cache.devices()) {}

  [[nodiscard]] bool applies(const Shape& shape) const override {
    return shape.spec.devices.has_value();
  }
  [[nodiscard]] std::uint64_t epoch(const Shape& shape) const override;
  [[nodiscard]] std::optional<PreFilterRejection> preFilter(const kubeapi::Pod& pod,
                                                            const Shape& shape) const override;
  [[nodiscard]] placement::FilterResult check(const Shape& shape, const NodeView& node,
                                              std::uint8_t rule) const override;
  [[nodiscard]] placement::FilterResult checkHeldDevices(const Shape& shape,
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
  const DeviceState& devices_;
  mutable DeviceSearches searches_{devices_};
};

}  // namespace stowage::scheduling
