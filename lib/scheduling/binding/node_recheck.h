// These functions check the selected node again for a pod that has waited before its bind. Other
// schedulers do not see an assumed pod, so they may take its capacity, and a drain that begins
// meanwhile misses the pod. Only the scheduling thread calls them.
#pragma once

#include "scheduling/binding/pending_binds.h"

namespace stowage::scheduling {

// A shorter wait needs no recheck, because a bind may take this long to reach the API server.
inline constexpr base::Duration kShortWait = std::chrono::milliseconds(250);

// If the node now rejects the pod, fails the binding and returns true.
bool failsOnRecheck(Context& context, PendingBinds& binds, const PendingBind& pending);
// Ends a pod's wait for other schedulers. If the pod no longer fits its node, puts the pod back
// into the queue and returns false.
bool keepsNodeAfterYield(Context& context, PendingBinds& binds, StatusReporter& reporter,
                         const Symbol& uid);
// Requeues waiting replicas that all share one node, if the newly usable node `opened` suits them.
void separateWaitingReplicas(Context& context, PendingBinds& binds, const kubeapi::Node& opened);

}  // namespace stowage::scheduling
