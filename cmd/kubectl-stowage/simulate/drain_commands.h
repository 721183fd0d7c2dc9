// Builds the kubectl commands with which a user can carry out a plan. A pure function.
#pragma once

#include <string>
#include <vector>

#include "planning/questions/consolidation.h"

namespace stowage::kubectl {

// The commands do not drain a node that has a pod whose replacement must start first, because
// kubectl drain would not wait for the replacement.
std::vector<std::string> drainCommandsOf(const planning::RemovalPlan& plan);

}  // namespace stowage::kubectl
