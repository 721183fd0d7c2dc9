// No controller recreates a released pod, because its surge pod is the replacement. A plan that
// kept capacity for both would count one replica twice. A pure function.
#pragma once

#include <unordered_set>

#include "snapshot/cluster_objects.h"

namespace stowage::planning {

// Returns the UIDs of the released pods whose surge pod exists, with or without a node. The other
// released pods stand for a pod that their ReplicaSet has yet to create.
std::unordered_set<base::Symbol> replacedPods(const snapshot::ClusterObjects& objects);

}  // namespace stowage::planning
