// NodePorts: host ports are held by one pod per node. Stateless.
// Source: kube-scheduler plugins/nodeports, v1.36.3.
#pragma once

#include "scheduling/framework/plugin.h"

namespace stowage::scheduling {

class NodePorts final : public FilterPlugin {
 public:
  [[nodiscard]] bool acceptsFewerPods() const override { return true; }
  [[nodiscard]] bool applies(const Shape& shape) const override;
  [[nodiscard]] placement::FilterResult check(const Shape& shape, const NodeView& node,
                                              std::uint8_t rule) const override;
  void reasons(const Shape& shape, const NodeView& node, const placement::FilterResult& result,
               std::vector<std::string>& out) const override;
  [[nodiscard]] ReasonCode reasonCode(const placement::FilterResult& /*result*/) const override {
    return ReasonCode::kHostPorts;
  }
  [[nodiscard]] EventSet events() const override;
  [[nodiscard]] bool queueingHint(const Shape& shape, const ClusterEvent& event) const override;
};

}  // namespace stowage::scheduling
