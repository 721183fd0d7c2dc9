#include "scheduling/cycle/before_attempt.h"

#include <utility>

#include "scheduling/cycle/storage_events.h"
#include "scheduling/state/unsupported.h"

namespace stowage::scheduling {

std::optional<base::SteadyTime> runPreEnqueue(Context& context, QueuedPod& entry) {
  bool admitted = true;
  for (const auto& each : context.profiles[entry.profile]->plugins().of_pod)
    admitted &= each.plugin->preEnqueue(*entry.pod);
  const base::SteadyTime until = entry.event_at + context.options.missing_claim_delay;
  entry.waits_for_object = !admitted && context.clock.now() < until;
  return entry.waits_for_object ? std::optional(until) : std::nullopt;
}

void requeueForOwnObject(Context& context, QueuedPod& entry, std::string_view event) {
  if (std::exchange(entry.waits_for_object, false)) context.queue.endDelay(entry, event);
  context.queue.requeue(entry, event);
}

void refreshShape(Context& context, QueuedPod& entry) {
  ProfileRunner& profile = *context.profiles[entry.profile];
  if (!profile.dependsOnOtherObjects(*entry.pod, entry.shape)) return;
  const kubeapi::PodPtr pod = entry.pod;
  replacePodAndShape(context, entry, pod);
  entry.signature = nullptr;
}

std::optional<Failure> cannotBeTried(const Context& context, const QueuedPod& entry) {
  if (auto refusal = unsupportedFeature(*entry.pod)) {
    return Failure{AttemptResult::kError, std::move(refusal->message),
                   bitOf(refusal->plugin) | kRefusedRejector};
  }
  if (auto outage = storageOutageOf(context.cache.storage(), *entry.pod))
    return Failure{AttemptResult::kError, *std::move(outage), kStorageRejector};
  if (auto refusal = context.profiles[entry.profile]->refusal(*entry.pod, entry.shape)) {
    return Failure{AttemptResult::kError, std::move(refusal->message),
                   bitOf(refusal->plugin) | kRefusedRejector};
  }
  return std::nullopt;
}

}  // namespace stowage::scheduling
