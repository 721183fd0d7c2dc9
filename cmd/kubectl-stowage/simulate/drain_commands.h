// The kubectl commands that carry out a plan by hand. A pure function.
#pragma once

#include <string>
#include <vector>

#include "planning/questions/consolidation.h"

namespace stowage::kubectl {

// Nodes whose pods have to start first are not drained, because a drain would not wait for that.
std::vector<std::string> drainCommandsOf(const planning::RemovalPlan& plan);

}  // namespace stowage::kubectl
