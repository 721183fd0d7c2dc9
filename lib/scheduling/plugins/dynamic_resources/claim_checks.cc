#include "scheduling/plugins/dynamic_resources/claim_checks.h"

#include <fmt/format.h>

#include <algorithm>

#include "scheduling/devices/pod_claims.h"
#include "scheduling/plugins/dynamic_resources/device_searches.h"

namespace stowage::scheduling {
namespace {

// Returns whether an unused allocation restricts the pod's nodes. A reservation for a waiting pod
// is left over from an attempt that did not end in a bind.
bool hasIdleClaim(const DeviceState& devices, const kubeapi::Pod& pod, bool unreserved_too) {
  return std::ranges::any_of(claimsOf(devices, pod).keys, [&](const ClaimKey& key) {
    const kubeapi::ResourceClaimPtr& claim = devices.claim(key).object;
    if (claim == nullptr || claim->allocation == nullptr || !restrictsNodes(*claim->allocation))
      return false;
    return isReservedFor(*claim, pod.meta.uid) || (unreserved_too && claim->reserved_for.empty());
  });
}

}  // namespace

bool ClaimChecks::preEnqueue(const kubeapi::Pod& pod) {
  if (pod.spec.resource_claims.empty()) return true;
  const PodClaims claims = claimsOf(devices_, pod);
  for (const ClaimKey& key : claims.keys) devices_.addWaiter(key, pod.meta.uid);
  return claims.missing.empty() || !devices_.outage().empty();
}

void ClaimChecks::dequeued(const kubeapi::Pod& pod) {
  if (!pod.spec.has_resource_claims) return;
  for (const ClaimKey& key : claimsOf(devices_, pod).keys) devices_.removeWaiter(key, pod.meta.uid);
}

void ClaimChecks::completeShape(const kubeapi::Pod& pod, ShapeSpec& spec) const {
  if (!use_.filters || !needsDevices(devices_, pod, spec.amounts)) return;
  spec.devices = deviceNeedsOf(devices_, pod, spec.amounts);
  spec.devices->fullest_first = use_.packs_devices;
}

bool ClaimChecks::concerns(const kubeapi::Pod& pod, const Shape& shape) const {
  return shape.spec.devices || needsDevices(devices_, pod, shape.spec.amounts);
}

std::string ClaimChecks::whyRefused(const kubeapi::Pod& pod, const Shape& shape) const {
  const auto names_class = [](const auto& amount) {
    return amount.first.view().starts_with(kubeapi::kDeviceClassPrefix);
  };
  if (!pod.spec.has_resource_claims && std::ranges::none_of(shape.spec.amounts, names_class))
    return {};
  if (!use_.filters)
    return fmt::format("the pod needs devices, but profile {} disables the plugin DynamicResources",
                       profile_);
  if (!devices_.outage().empty()) return devices_.outage();
  for (const ClaimKey& key : claimsOf(devices_, pod).keys) {
    const CachedClaim& claim = devices_.claim(key);
    if (claim.object == nullptr || claim.allocation() != nullptr) continue;
    // If the work budget is used up, the device search reports problems of the remaining claims.
    if (!devices_.steps().allowsPreparation()) break;
    std::int64_t steps = 0;
    std::string why =
        dra::whyUnsupported(devices_.inventory(),
                            {&claim.object->spec, kubeapi::objectKey(claim.object->meta)}, &steps);
    devices_.steps().spend(steps);
    if (!why.empty()) return why;
  }
  return {};
}

PostFilterResult ClaimChecks::postFilter(const kubeapi::Pod& pod, const Shape& shape,
                                         const ForEachRejectedNode& nodes) const {
  const bool tells = cache_.features().explains_claims_that_preemption_keeps;
  if (!shape.spec.devices) return {tells ? "no new claims to deallocate" : ""};
  if (devices_.extendedClaimOf(pod) != nullptr)
    return {"deletion of ResourceClaim completed", true};
  PostFilterResult found{tells ? "still not schedulable" : ""};
  bool elsewhere = false;
  nodes([&](const RejectedNode& node) {
    // The pod may preempt on this node once a device is free there.
    found.waits_for_events |= node.result.fit != placement::Fit::kUnresolvable &&
                              node.info.priorities.anyBelow(pod.spec.priority);
    if (!node.by_own_filter) return;
    const auto why = static_cast<DeviceRejection>(node.result.reasons);
    elsewhere |= why == DeviceRejection::kClaimElsewhere;
    found.undecided |= why == DeviceRejection::kPostponed;
    if (!found.error.empty()) return;
    if (why == DeviceRejection::kError)
      found.error =
          allocateForPod(devices_, pod, *shape.spec.devices, *node.info.node).result.error;
    if (why == DeviceRejection::kOutOfSteps || why == DeviceRejection::kPostponed)
      found.error =
          fmt::format("node {}: timed out trying to allocate devices", node.info.name.view());
  });
  if (hasIdleClaim(devices_, pod, elsewhere))
    return {"deallocation of ResourceClaim completed", true};
  return found;
}

}  // namespace stowage::scheduling
