#include "scheduling/state/context.h"

#include "conventions/scheduler_names.h"

namespace stowage::scheduling {

std::optional<std::uint32_t> profileNumberOf(
    const std::vector<std::unique_ptr<ProfileRunner>>& profiles, const SchedulerOptions& options,
    const kubeapi::Pod& pod) {
  const auto number_of = [&](std::string_view name) -> std::optional<std::uint32_t> {
    for (std::uint32_t i = 0; i < profiles.size(); ++i) {
      if (!profiles[i]->retired() && profiles[i]->schedulerName() == name) return i;
    }
    return std::nullopt;
  };
  const auto named = number_of(pod.spec.scheduler_name.view());
  if (named || !conventions::wasRoutedBy(pod, options.release)) return named;
  return number_of(options.profiles.front().scheduler_name);
}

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
