// Builds the kubectl commands with which a user can carry out a plan. A pure function.
#pragma once

#include <string>
#include <vector>

#include "planning/questions/consolidation.h"

namespace stowage::kubectl {

// A node is not drained if its pods need their replacements to start first, because a drain would
// not wait for those.
std::vector<std::string> drainCommandsOf(const planning::RemovalPlan& plan);

}  // namespace stowage::kubectl
