#include "scheduling/cycle/node_events.h"

#include <algorithm>
#include <chrono>

namespace stowage::scheduling {

ActionType actionsOf(const ClusterCache::NodeChange& change) {
  if (change.before == nullptr) return ActionType::kAdd;
  const kubeapi::Node& old = *change.before;
  const kubeapi::Node& now = *change.info->node;
  ActionType actions = ActionType::kNone;
  if (!(old.meta.labels == now.meta.labels)) actions |= ActionType::kUpdateNodeLabel;
  if (!(old.taints == now.taints) || old.unschedulable != now.unschedulable)
    actions |= ActionType::kUpdateNodeTaint;
  if (!(old.allocatable == now.allocatable)) actions |= ActionType::kUpdateNodeAllocatable;
  if (old.declared_features != now.declared_features)
    actions |= ActionType::kUpdateNodeDeclaredFeature;
  return actions;
}

bool opensToDaemons(const Context& context, const ClusterCache::NodeChange& change) {
  const kubeapi::Node& node = *change.info->node;
  if (change.before == nullptr) {
    // Nodes from the initial list are not new. They arrive before any pod has been tried.
    return context.queue.hasTriedAnyPod() &&
           node.meta.creation_time > context.clock.wallNow() - std::chrono::minutes(1);
  }
  return change.before->meta.labels != node.meta.labels ||
         std::ranges::any_of(change.before->taints, [&](const kubeapi::Taint& taint) {
           return taint.effect != kubeapi::TaintEffect::kPreferNoSchedule &&
                  taint.key.view() != "node.kubernetes.io/unschedulable" &&
                  std::ranges::count(node.taints, taint) == 0;
         });
}

std::string_view nodeLabelOf(ActionType actions) {
  if (anyOf(actions, ActionType::kAdd)) return "NodeAdd";
  if (anyOf(actions, ActionType::kUpdateNodeAllocatable)) return "NodeUpdateNodeAllocatable";
  if (anyOf(actions, ActionType::kUpdateNodeTaint)) return "NodeUpdateNodeTaint";
  if (anyOf(actions, ActionType::kUpdateNodeDeclaredFeature))
    return "NodeUpdateNodeDeclaredFeature";
  return "NodeUpdateNodeLabel";
}

}  // namespace stowage::scheduling
