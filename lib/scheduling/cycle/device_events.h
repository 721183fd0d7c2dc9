// These functions requeue the pending pods that a change of devices or ResourceClaims may help. The
// caller applies the change to the cache first. Single-threaded.
#pragma once

#include <string_view>

#include "scheduling/state/context.h"
#include "scheduling/watched_resources.h"

namespace stowage::scheduling {

// More devices may be available on these nodes.
void requeueForDevices(Context& context, EventResource resource, const dra::AffectedNodes& nodes,
                       std::string_view event);
// Requeues the pods that use the claim.
void requeueForClaim(Context& context, const ObjectChange<kubeapi::ResourceClaim>& change);
// Call this when a DeviceClass or the access to a device API changes. Pods may then need other
// devices than before.
void requeueForClasses(Context& context, std::string_view event);

}  // namespace stowage::scheduling
