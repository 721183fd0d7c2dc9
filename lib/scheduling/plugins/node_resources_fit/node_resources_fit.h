// NodeResourcesFit: the pod's requests fit into what is free on the node, without the resources
// that the profile ignores. Refers to the arguments and the cache, which outlive it. Source:
// kube-scheduler plugins/noderesources/fit.go, v1.36.3.
#pragma once

#include "scheduling/framework/registry.h"
#include "scheduling/plugins/node_resources_fit/node_resources_fit_args.h"

namespace stowage::scheduling {

class NodeResourcesFit final : public FilterPlugin {
 public:
  explicit NodeResourcesFit(const Handle& handle)
      : args_(handle.args.get<NodeResourcesFitArgs>()), resources_(handle.cache.resources()) {}
  void prepare(Shape& shape) const override;
  [[nodiscard]] std::optional<placement::FilterResult> checkIfFreed(
      const Shape& shape, const NodeView& node, std::uint8_t rule,
      std::span<const placement::Amount> freed) const override;
  [[nodiscard]] placement::FilterResult check(const Shape& shape, const NodeView& node,
                                              std::uint8_t rule) const override;
  void reasons(const Shape& shape, const NodeView& node, const placement::FilterResult& result,
               std::vector<std::string>& out) const override;
  [[nodiscard]] ReasonCode reasonCode(const placement::FilterResult& /*result*/) const override {
    return ReasonCode::kResources;
  }
  void describe(const Shape& shape, const NodeView& node, FilterFacts& facts) const override;
  [[nodiscard]] EventSet events() const override;
  [[nodiscard]] bool queueingHint(const Shape& shape, const ClusterEvent& event) const override;

 private:
  const NodeResourcesFitArgs& args_;
  ResourceTable& resources_;
};

}  // namespace stowage::scheduling
