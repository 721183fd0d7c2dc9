#include "scheduling/plugins/taint_toleration/taint_toleration.h"

#include <algorithm>

#include "scheduling/framework/registry.h"

namespace stowage::scheduling {

PluginDefinition defineTaintToleration() {
  using enum ExtensionPoint;
  PluginDefinition plugin{{.name = "TaintToleration",
                           .points = {kFilter, kPreScore, kScore},
                           .upstream_default = true,
                           .default_weight = 3,
                           .score_role = config::ScoreRole::kPreference}};
  plugin.filter = makePlugin<FilterPlugin, TaintToleration>;
  plugin.score = makePlugin<ScorePlugin, TaintTolerationScore>;
  return plugin;
}

placement::FilterResult TaintToleration::check(const Shape& shape, const NodeView& node,
                                               std::uint8_t rule) const {
  if (node.node.taints.empty()) return {};
  if (shape.taintResult(node.info.taint_class, node.node.taints).tolerated) return {};
  return rejected(rule, placement::Fit::kUnresolvable);
}

void TaintToleration::reasons(const Shape&, const NodeView&, const placement::FilterResult&,
                              std::vector<std::string>& out) const {
  out.emplace_back("node(s) had untolerated taint(s)");
}

void TaintToleration::describe(const Shape& shape, const NodeView& node, FilterFacts& facts) const {
  for (const kubeapi::Taint& taint : node.node.taints) {
    if (keepsAway(taint, shape.spec.tolerations)) facts.taints.push_back(taint);
  }
}

EventSet TaintToleration::events() const {
  using enum ActionType;
  return {{EventResource::kNode, kAdd | kUpdateNodeTaint}};
}

bool TaintToleration::queueingHint(const Shape& shape, const ClusterEvent& event) const {
  if (event.node == nullptr) return false;
  if (check(shape, *event.node, 0).fit != placement::Fit::kFits) return false;
  if (event.old_node == nullptr) return true;
  return std::any_of(
      event.old_node->taints.begin(), event.old_node->taints.end(),
      [&](const kubeapi::Taint& taint) { return keepsAway(taint, shape.spec.tolerations); });
}

std::int64_t TaintTolerationScore::score(const Shape& shape, const NodeView& node) {
  if (node.node.taints.empty()) return 0;
  return shape.taintResult(node.info.taint_class, node.node.taints).not_preferred;
}

}  // namespace stowage::scheduling
