// Nominations (queue/nominator.h) as they begin and end, and the waiting pods that this concerns.
// How nominations bear on decisions: algorithm/nominated_pods.h. Single-threaded.
// Source of the semantics: kube-scheduler eventhandlers.go, v1.36.3.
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

// A pod left the node, or the node was deleted. Requeues our pods that are nominated there, unless
// a victim is still leaving: they have nothing to wait for, even if the node is still too small.
void requeueNominated(Context& context, const Symbol& node);

}  // namespace stowage::scheduling
