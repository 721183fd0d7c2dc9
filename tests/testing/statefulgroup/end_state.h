// Compares the objects of a StatefulGroup with its spec, without relying on the operator's status.
#pragma once

#include <string>

#include "testing/statefulgroup/simulated_cluster.h"

namespace stowage::testing {

// Describes the first difference between the group "db" and its spec. Returns an empty string if
// they match. The spec must not set a rollout partition.
std::string differenceFromSpec(const SimulatedCluster& cluster);

}  // namespace stowage::testing
