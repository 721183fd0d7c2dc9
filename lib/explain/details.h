// Adds the details that a filter's reason omits, such as the taint, the zone of a volume, the free
// amount of a resource, or the domain with too many pods. The functions are pure.
#pragma once

#include <string>
#include <vector>

#include "explain/cluster_facts.h"
#include "explain/explanation.h"

namespace stowage::explain {

// Returns the details for one node that rejects the pod, or an empty string if there are none.
std::string detailOf(const ClusterFacts& facts, const kubeapi::Pod& pod, const NodeFacts& node,
                     const scheduling::NodeFinding& finding);

// Groups the rejecting nodes by plugin and reasons, with the largest group first. In each group,
// the nodes that come closest to fitting get details.
std::vector<ReasonGroup> groupsOf(const ClusterFacts& facts, const kubeapi::Pod& pod,
                                  const std::vector<scheduling::NodeFinding>& nodes);

// Returns the free amounts of each resource that the pod requests. Only nodes whose taints, labels
// and ports suit the pod count, and the result is empty without such a node. All of `nodes` must
// have rejected the pod.
std::vector<FreeCapacity> freeCapacityFor(const std::vector<scheduling::NodeFinding>& nodes);

}  // namespace stowage::explain
