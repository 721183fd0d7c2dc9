// These functions start and end nominations, which reserve capacity on a node for a pending pod
// (queue/nominator.h). They also requeue the pods that may use capacity that becomes free.
// algorithm/nominated_pods.h says how nominations affect decisions. The functions are
// single-threaded, and follow kube-scheduler's eventhandlers.go, v1.36.3.
#pragma once

#include "scheduling/state/context.h"

namespace stowage::scheduling {

// We nominate the pod for the node. An empty node ends its nomination.
void nominate(Context& context, const kubeapi::PodPtr& pod, const Symbol& node);
// The watch shows a waiting pod of any scheduler, with or without a nominated node.
void nominationSeen(Context& context, const kubeapi::PodPtr& pod);
// A member of a StatefulGroup has left the node and is being recreated
// (queue/restart_reservations.h): keeps its resources on the node for a while. Call this before
// waiting pods are requeued for the free resources.
void reserveForRestart(Context& context, const kubeapi::PodPtr& deleted, const Symbol& node);
// Frees the resources of members that were not recreated in time.
void expireReservations(Context& context);
// The pod was placed on that node, or deleted (empty node). Frees what was reserved for it.
void endNomination(Context& context, const kubeapi::PodPtr& pod, const Symbol& placed_on);

// Call this when a pod has left the node or the node was deleted. Unless a preemption victim is
// still terminating, it requeues our pods that are nominated there. They have nothing more to wait
// for, even if they still do not fit.
void requeueNominated(Context& context, const Symbol& node);

}  // namespace stowage::scheduling
