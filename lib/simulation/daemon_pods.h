// The pods of a DaemonSet, as its controller creates them. Pure functions.
// Source of the semantics: kubernetes pkg/controller/daemon/util/daemonset_util.go, v1.37.3.
#pragma once

#include <string>
#include <vector>

#include "kubeapi/pod.h"
#include "simulation/cluster_objects.h"

namespace stowage::simulation {

// A copy of `example` for each node whose labels and taints suit it, tied to that node and called
// "NAME-NODE".
std::vector<kubeapi::PodPtr> daemonPods(const kubeapi::Pod& example, const std::string& name,
                                        const ClusterObjects& cluster);

// The pods that the DaemonSet of that name has in the cluster.
std::vector<kubeapi::PodPtr> podsOfDaemonSet(const Symbol& ns, const Symbol& name,
                                             const ClusterObjects& cluster);

}  // namespace stowage::simulation
