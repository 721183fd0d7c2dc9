// Details: what a filter's reason leaves out: which taint, which volume in which zone, how much of
// a resource, which domain has too many pods. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "explain/cluster_facts.h"
#include "explain/explanation.h"

namespace stowage::explain {

// Of one node that rejects the pod; empty: there is nothing to add.
std::string detailOf(const ClusterFacts& facts, const kubeapi::Pod& pod, const NodeFacts& node,
                     const scheduling::NodeFinding& finding);

// Nodes by plugin and reasons, largest group first; the nearest of each with details.
std::vector<ReasonGroup> groupsOf(const ClusterFacts& facts, const kubeapi::Pod& pod,
                                  const std::vector<scheduling::NodeFinding>& nodes);

// For each resource that the pod asks for: how much of it is free, on one node and in sum. Only of
// nodes whose taints, labels and ports suit the pod; empty if there is none. All of `nodes` reject
// the pod.
std::vector<ResourceRoom> roomFor(const std::vector<scheduling::NodeFinding>& nodes);

}  // namespace stowage::explain
