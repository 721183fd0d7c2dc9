// inspectPod() is a dry run that reports what the scheduler would do with a pod now.
// Single-threaded.
#pragma once

#include "scheduling/algorithm/cluster_view.h"
#include "scheduling/framework/inspection.h"
#include "scheduling/framework/profile_runner.h"

namespace stowage::scheduling {

// The outcome of decide() for the pod, with the result of every node. Extenders are not asked.
// A waiting member of a gang is decided with the others. Changes nothing.
PodInspection inspectPod(const ClusterView& cluster, ProfileRunner& profile,
                         const kubeapi::Pod& pod, const InspectOptions& options = {});

// Inspects a single pod against the current cache. If `gang` is set, only the nodes of the gang's
// topology domain are considered.
PodInspection inspectDecision(ClusterView view, ProfileRunner& profile, const kubeapi::Pod& pod,
                              const InspectOptions& options, const GangAttempt* gang);

// Returns why the scheduler refuses the pod without trying any node, or an empty string.
std::string whyPodRefused(ProfileRunner& profile, const kubeapi::Pod& pod);

}  // namespace stowage::scheduling
