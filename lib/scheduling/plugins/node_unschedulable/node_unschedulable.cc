#include "scheduling/plugins/node_unschedulable/node_unschedulable.h"

#include "scheduling/framework/registry.h"

namespace stowage::scheduling {

PluginDefinition defineNodeUnschedulable() {
  using enum ExtensionPoint;
  PluginDefinition plugin{
      {.name = "NodeUnschedulable", .points = {kFilter}, .upstream_default = true}};
  plugin.filter = makePlugin<FilterPlugin, NodeUnschedulable>;
  return plugin;
}

bool NodeUnschedulable::applies(const Shape& shape) const { return !shape.tolerates_unschedulable; }

placement::FilterResult NodeUnschedulable::check(const Shape&, const NodeView& node,
                                                 std::uint8_t rule) const {
  if (!node.node.unschedulable) return {};
  return rejected(rule, placement::Fit::kUnresolvable);
}

void NodeUnschedulable::reasons(const Shape&, const NodeView&, const placement::FilterResult&,
                                std::vector<std::string>& out) const {
  out.emplace_back("node(s) were unschedulable");
}

void NodeUnschedulable::describe(const Shape& /*shape*/, const NodeView& node,
                                 FilterFacts& facts) const {
  facts.cordoned = node.node.unschedulable;
}

EventSet NodeUnschedulable::events() const {
  using enum ActionType;
  return {{EventResource::kNode, kAdd | kUpdateNodeTaint}};
}

bool NodeUnschedulable::queueingHint(const Shape&, const ClusterEvent& event) const {
  if (event.node == nullptr || event.node->node.unschedulable) return false;
  return event.old_node == nullptr || event.old_node->unschedulable;
}

}  // namespace stowage::scheduling
