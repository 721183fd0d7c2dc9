// Requeueing: which unschedulable pods are tried again after a cluster event.
//
// If no node fits and preemption does not help, FailureHandler::handle() (state/failure_handler.h)
// reports PodScheduled=False and FailedScheduling. waitForEvent() (state/context.h) keeps the pod
// as unschedulable, with the plugins that rejected it.
//
// After an event, requeuePods() asks the queueing hints of these plugins whether it may help, and
// moves the pod to active, or to backoff while that lasts. For example, when a node was added:
//
//   EventHandlers::onChange() --> requeuePods() --> QueueingHints::mayHelp()
//                                                     --> SchedulingQueue::requeue()
//
// A hint is queueingHint() of a filter; plugins/README.md lists the events of each filter.
// framework/unschedulable_plugins.h has the reasons that are no plugins, such as an empty cluster.
// PreemptionHint requeues a pod that may preempt now, and EventHandlers::updateQueuedPod() a pod
// that was changed itself.
// If no event helps, SchedulingQueue::runTimers() requeues the pod after five minutes.
// The caller applies the event to the cache first. Single-threaded.
#pragma once

#include <string_view>
#include <vector>

#include "scheduling/cache/cluster_cache.h"
#include "scheduling/framework/cluster_event.h"
#include "scheduling/state/context.h"

namespace stowage::scheduling {

// Moves the waiting pods that the event may help to active or backoff.
void requeuePods(Context& context, const ClusterEvent& event);
// Call this when a pod has left a node. `node` may be null, and `pod` is the pod's last state.
void requeueAfterPodLeft(Context& context, const NodeInfo* node, const kubeapi::Pod& pod,
                         const std::vector<kubeapi::HostPort>& ports, std::string_view label);
// Call this when a pod on a node has lowered its requests.
void requeueAfterPodShrank(Context& context, const NodeInfo& node, std::string_view label);
// Call this after the cache has applied the update of a pod that is on a node.
void requeueAfterPlaced(Context& context, const ClusterCache::PlacedChange& change,
                        const kubeapi::PodPtr& pod);

}  // namespace stowage::scheduling
