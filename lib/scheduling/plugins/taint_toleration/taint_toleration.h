// TaintToleration: NoSchedule and NoExecute taints keep pods away. Stateless.
// Source: kube-scheduler plugins/tainttoleration, v1.36.3.
#pragma once

#include "scheduling/framework/plugin.h"

namespace stowage::scheduling {

class TaintToleration final : public FilterPlugin {
 public:
  [[nodiscard]] bool acceptsFewerPods() const override { return true; }
  [[nodiscard]] placement::FilterResult check(const Shape& shape, const NodeView& node,
                                              std::uint8_t rule) const override;
  void reasons(const Shape& shape, const NodeView& node, const placement::FilterResult& result,
               std::vector<std::string>& out) const override;
  [[nodiscard]] ReasonCode reasonCode(const placement::FilterResult& /*result*/) const override {
    return ReasonCode::kTaints;
  }
  void describe(const Shape& shape, const NodeView& node, FilterFacts& facts) const override;
  [[nodiscard]] EventSet events() const override;
  [[nodiscard]] bool queueingHint(const Shape& shape, const ClusterEvent& event) const override;
};

// Fewer PreferNoSchedule taints that are not tolerated are better.
class TaintTolerationScore final : public ScorePlugin {
 public:
  [[nodiscard]] placement::Normalise normalise() const override {
    return placement::Normalise::kMaxReversed;
  }
  [[nodiscard]] std::int64_t score(const Shape& shape, const NodeView& node) override;
};

}  // namespace stowage::scheduling
