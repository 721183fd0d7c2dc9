// Compares the objects of a group with its spec, without relying on the operator's status.
#pragma once

#include <string>

#include "testing/statefulgroup/simulated_cluster.h"

namespace stowage::testing {

// Returns the first way in which the group "db" differs from what its spec asks for, or an empty
// string. The spec must have no partition.
std::string differenceFromSpec(const SimulatedCluster& cluster);

}  // namespace stowage::testing
