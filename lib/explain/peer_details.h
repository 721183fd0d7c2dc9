// Names the pod that conflicts with an anti-affinity, or that an affinity misses. The function is
// pure.
#pragma once

#include <string>

#include "explain/cluster_facts.h"
#include "scheduling/framework/filter_facts.h"

namespace stowage::explain {

// `code` must be a reason of the plugin InterPodAffinity. Returns an empty string if no pod
// explains it.
std::string peerDetail(const ClusterFacts& facts, const kubeapi::Pod& pod,
                       const kubeapi::Node& node, scheduling::ReasonCode code);

}  // namespace stowage::explain
