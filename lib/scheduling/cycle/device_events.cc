#include "scheduling/cycle/device_events.h"

#include "scheduling/cycle/before_attempt.h"
#include "scheduling/state/requeue.h"

namespace stowage::scheduling {
namespace {

PluginSet filtersOfDevices(const Context& context) {
  PluginSet set = 0;
  for (const auto& profile : context.profiles)
    set |= profile->plugins().reading(EventResource::kResourceSlice);
  return set;
}

}  // namespace

void requeueForDevices(Context& context, EventResource resource, const dra::AffectedNodes& nodes,
                       std::string_view event) {
  const PluginSet waiting = context.queue.waitingFor();
  if (waiting == 0 || (waiting & filtersOfDevices(context)) == 0) return;
  ClusterEvent change;
  change.resource = resource;
  change.actions = ActionType::kUpdate;
  change.label = event;
  if (nodes.all || nodes.names.size() > 1) return requeuePods(context, change);
  if (nodes.names.empty()) return;
  const placement::NodeIndex node = context.cache.state().findNode(nodes.names.front());
  if (node == placement::kNoNode) return;
  const NodeView view = context.cache.view(context.cache.nodeAt(node));
  change.node = &view;
  requeuePods(context, change);
}

void requeueForClaim(Context& context, const ObjectChange<kubeapi::ResourceClaim>& change) {
  const auto& [before, after] = change;
  // Drivers update the status of devices, which no filter reads.
  if (before != nullptr && after != nullptr && before->meta.uid == after->meta.uid &&
      before->meta.owners == after->meta.owners &&
      (before->allocation == nullptr) == (after->allocation == nullptr) &&
      before->reserved_for == after->reserved_for)
    return;
  auto pods = context.cache.devices().takeWaiters(keyOf(*change.latest()));
  // A claim for extended resources does not appear in its pod's spec, so find the pod as its owner.
  pods.insert(controllerUidOf(*change.latest()));
  for (const Symbol& uid : pods) {
    if (QueuedPod* entry = context.queue.find(uid))
      requeueForOwnObject(context, *entry, changeLabel(change));
  }
}

void requeueForClasses(Context& context, std::string_view event) {
  const PluginSet filters = filtersOfDevices(context);
  context.queue.requeueWhere(event, [&](const QueuedPod& entry) {
    return (entry.unschedulable_plugins & filters) != 0 ||
           context.profiles[entry.profile]->dependsOnOtherObjects(*entry.pod, entry.shape);
  });
}

}  // namespace stowage::scheduling
