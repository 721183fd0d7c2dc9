// NodeDeclaredFeatures: pods that need a feature of the kubelet go only on nodes that declare it.
// Immutable. Source: kube-scheduler plugins/nodedeclaredfeatures.
#pragma once

#include "scheduling/framework/plugin.h"

namespace stowage::scheduling {

class NodeDeclaredFeatures final : public FilterPlugin {
 public:
  // If `names_features` is true, rejection reasons name the features that a node lacks.
  explicit NodeDeclaredFeatures(bool names_features) : names_features_(names_features) {}
  [[nodiscard]] bool applies(const Shape& shape) const override;
  [[nodiscard]] placement::FilterResult check(const Shape& shape, const NodeView& node,
                                              std::uint8_t rule) const override;
  void reasons(const Shape& shape, const NodeView& node, const placement::FilterResult& result,
               std::vector<std::string>& out) const override;
  [[nodiscard]] EventSet events() const override;
  [[nodiscard]] bool queueingHint(const Shape& shape, const ClusterEvent& event) const override;

 private:
  const bool names_features_;
};

}  // namespace stowage::scheduling
