#include "scheduling/state/waiting_claims.h"

#include <algorithm>

#include "scheduling/devices/pod_claims.h"
#include "scheduling/shapes/search_budget.h"

namespace stowage::scheduling {

PluginSet dynamicResourcesBit() {
  static const PluginSet bit = bitOf(pluginId("DynamicResources"));
  return bit;
}

std::optional<base::SteadyTime> waitForMissingClaim(Context& context, QueuedPod& entry) {
  if (entry.pod->spec.resource_claims.empty()) return std::nullopt;
  DeviceState& devices = context.cache.devices();
  const PodClaims claims = claimsOf(devices, *entry.pod);
  for (const ClaimKey& key : claims.keys) devices.addWaiter(key, entry.pod->meta.uid);
  const base::SteadyTime until = entry.event_at + context.options.missing_claim_delay;
  entry.waits_for_claim =
      !claims.missing.empty() && devices.outage().empty() && context.clock.now() < until;
  return entry.waits_for_claim ? std::optional(until) : std::nullopt;
}

void refreshDeviceNeeds(Context& context, QueuedPod& entry) {
  const ShapeSpec& spec = context.profiles[entry.profile]->shapes().at(entry.shape).spec;
  if (!spec.devices && !needsDevices(context.cache.devices(), *entry.pod, spec.amounts)) return;
  const kubeapi::PodPtr pod = entry.pod;
  replacePodAndShape(context, entry, pod);
  entry.signature = nullptr;
  const Shape& shape = context.profiles[entry.profile]->shapes().at(entry.shape);
  shape.memo<SearchBudget>().beginAttempt(pod->meta.uid);
}

std::string whyClaimsRefused(const DeviceState& devices, const ProfileRunner& profile,
                             const kubeapi::Pod& pod, const Shape& shape) {
  const auto names_class = [](const auto& amount) {
    return amount.first.view().starts_with(kubeapi::kDeviceClassPrefix);
  };
  if (!pod.spec.has_resource_claims && std::ranges::none_of(shape.spec.amounts, names_class))
    return {};
  if (!profile.allocatesDevices())
    return "the pod needs devices, but profile " + profile.schedulerName() +
           " disables the plugin DynamicResources";
  if (!devices.outage().empty()) return devices.outage();
  for (const ClaimKey& key : claimsOf(devices, pod).keys) {
    const CachedClaim& claim = devices.claim(key);
    if (claim.object == nullptr || claim.allocation() != nullptr) continue;
    std::string why = dra::whyUnsupported(
        devices.inventory(), {&claim.object->spec, kubeapi::objectKey(claim.object->meta)});
    if (!why.empty()) return why;
  }
  return {};
}

void requeueForOwnClaim(Context& context, QueuedPod& entry, std::string_view event) {
  if (std::exchange(entry.waits_for_claim, false)) context.queue.endDelay(entry, event);
  context.queue.requeue(entry, event);
}

}  // namespace stowage::scheduling
