// Asks what would become of a pod now, without deciding it. Single-threaded.
#pragma once

#include "scheduling/algorithm/cluster_view.h"
#include "scheduling/framework/inspection.h"
#include "scheduling/framework/profile_runner.h"

namespace stowage::scheduling {

// The outcome of decide() for the pod, with the result of every node. Extenders are not asked.
// Changes nothing.
PodInspection inspectPod(const ClusterView& cluster, ProfileRunner& profile,
                         const kubeapi::Pod& pod, const InspectOptions& options = {});

}  // namespace stowage::scheduling
