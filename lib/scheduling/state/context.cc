#include "scheduling/state/context.h"

namespace stowage::scheduling {

void uncountUnschedulable(Context& context, QueuedPod& entry) {
  if (entry.counted != 0) context.metrics.rejectedBy(entry.profile, entry.counted, -1);
  entry.counted = 0;
}

void waitForEvent(Context& context, QueuedPod& entry, PluginSet unschedulable_plugins) {
  context.queue.addUnschedulable(entry, unschedulable_plugins);
  entry.counted = unschedulable_plugins & ~kOwnRejectors;
  context.metrics.rejectedBy(entry.profile, entry.counted, 1);
}

bool replacePodAndShape(Context& context, QueuedPod& entry, const kubeapi::PodPtr& pod) {
  ProfileRunner& profile = *context.profiles[entry.profile];
  const ShapeId before = entry.shape;
  entry.shape = profile.acquireShape(*pod);
  profile.shapes().release(before);
  context.queue.replacePod(entry, pod);
  return entry.shape != before;
}

void dropFromQueue(Context& context, QueuedPod& entry) {
  uncountUnschedulable(context, entry);
  for (const auto& each : context.profiles[entry.profile]->plugins().of_pod)
    each.plugin->dequeued(*entry.pod);
  const std::uint32_t profile = entry.profile;
  const ShapeId shape = entry.shape;
  context.queue.erase(entry);
  context.profiles[profile]->shapes().release(shape);
}

PodRef refOf(const kubeapi::Pod& pod) { return {pod.meta.ns, pod.meta.name, pod.meta.uid}; }

}  // namespace stowage::scheduling
