// What the ResourceClaims of a waiting pod mean before its attempt. Single-threaded.
#pragma once

#include <optional>
#include <string>

#include "scheduling/state/context.h"

namespace stowage::scheduling {

// From now on, a change of the pod's claims requeues it. If one is missing that the controller
// manager may be about to create, returns until when the pod waits for it without an attempt
// (upstream: PreEnqueue).
std::optional<base::SteadyTime> waitForMissingClaim(Context& context, QueuedPod& entry);

// Begins an attempt: gives the pod the shape that its claims and the classes have now.
void refreshDeviceNeeds(Context& context, QueuedPod& entry);

// Why no devices can be allocated for the pod: a missing permission, or what Stowage cannot honour.
// Empty: they can.
std::string whyClaimsRefused(const DeviceState& devices, const ProfileRunner& profile,
                             const kubeapi::Pod& pod, const Shape& shape);

// One of the pod's own claims has changed, or their names in its status.
void requeueForOwnClaim(Context& context, QueuedPod& entry, std::string_view event);

PluginSet dynamicResourcesBit();

}  // namespace stowage::scheduling
