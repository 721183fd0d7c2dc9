// Which other pods keep a pod off a node, or are missing there. Pure function.
#pragma once

#include <string>

#include "explain/cluster_facts.h"
#include "scheduling/framework/filter_facts.h"

namespace stowage::explain {

// `code`: of plugin InterPodAffinity. Empty: no pod explains it.
std::string peerDetail(const ClusterFacts& facts, const kubeapi::Pod& pod,
                       const kubeapi::Node& node, scheduling::ReasonCode code);

}  // namespace stowage::explain
