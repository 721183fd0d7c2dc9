// decideResize(): finds the pods that must leave a node so that a running pod can grow in place.
// The pod stays on its node, so only resources decide, and extenders are not asked. Pure.
// Source of the semantics and the messages: kube-scheduler plugins/deferredpodscheduling,
// plugins/helper/resource_fit.go and plugins/defaultpreemption, v1.38.0-rc.0.
#pragma once

#include <string>
#include <vector>

#include "scheduling/algorithm/cluster_view.h"
#include "scheduling/framework/profile_runner.h"

namespace stowage::scheduling {

// Returns whether the kubelet has deferred the pod's resize until the node has enough capacity.
bool isResizeDeferred(const kubeapi::Pod& pod);

struct ResizeDecision {
  std::string failure;  // The text of the event FailedScheduling. It is empty if the resize fits.
  std::vector<kubeapi::PodPtr> victims = {};
};

// The pod's node must exist, and the view must have a PreemptionState.
ResizeDecision decideResize(const ClusterView& view, ProfileRunner& profile, const CachedPod& pod);

}  // namespace stowage::scheduling
