// Asks what would become of a pod now, without deciding it. Single-threaded.
#pragma once

#include "scheduling/algorithm/cluster_view.h"
#include "scheduling/framework/inspection.h"
#include "scheduling/framework/profile_runner.h"

namespace stowage::scheduling {

// The outcome of decide() for the pod, with the result of every node. Extenders are not asked.
// A waiting member of a gang is decided with the others. Changes nothing.
PodInspection inspectPod(const ClusterView& cluster, ProfileRunner& profile,
                         const kubeapi::Pod& pod, const InspectOptions& options = {});

// The part of it for one pod on the cache as it is. With `gang`, only the nodes of its domain.
PodInspection inspectDecision(ClusterView view, ProfileRunner& profile, const kubeapi::Pod& pod,
                              const InspectOptions& options, const GangAttempt* gang);

// Why the scheduler tries the pod on no node; empty: it does.
std::string whyPodRefused(ProfileRunner& profile, const kubeapi::Pod& pod);

}  // namespace stowage::scheduling
