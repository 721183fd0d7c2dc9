#include "scheduling/state/context.h"

#include "scheduling/devices/pod_claims.h"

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
  if (entry.pod->spec.has_resource_claims) {
    DeviceState& devices = context.cache.devices();
    for (const ClaimKey& key : claimsOf(devices, *entry.pod).keys)
      devices.removeWaiter(key, entry.pod->meta.uid);
  }
  const std::uint32_t profile = entry.profile;
  const ShapeId shape = entry.shape;
  context.queue.erase(entry);
  context.profiles[profile]->shapes().release(shape);
}

PodRef refOf(const kubeapi::Pod& pod) { return {pod.meta.ns, pod.meta.name, pod.meta.uid}; }

}  // namespace stowage::scheduling
