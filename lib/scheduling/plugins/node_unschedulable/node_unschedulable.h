// NodeUnschedulable: cordoned nodes take only pods that tolerate it. Stateless.
// Source: kube-scheduler plugins/nodeunschedulable, v1.36.3.
#pragma once

#include "scheduling/framework/plugin.h"

namespace stowage::scheduling {

class NodeUnschedulable final : public FilterPlugin {
 public:
  [[nodiscard]] bool acceptsFewerPods() const override { return true; }
  [[nodiscard]] bool applies(const Shape& shape) const override;
  [[nodiscard]] placement::FilterResult check(const Shape& shape, const NodeView& node,
                                              std::uint8_t rule) const override;
  void reasons(const Shape& shape, const NodeView& node, const placement::FilterResult& result,
               std::vector<std::string>& out) const override;
  [[nodiscard]] ReasonCode reasonCode(const placement::FilterResult& /*result*/) const override {
    return ReasonCode::kCordoned;
  }
  void describe(const Shape& shape, const NodeView& node, FilterFacts& facts) const override;
  [[nodiscard]] EventSet events() const override;
  [[nodiscard]] bool queueingHint(const Shape& shape, const ClusterEvent& event) const override;
};

}  // namespace stowage::scheduling
