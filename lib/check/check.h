// Finds what is wrong with the schedulers of a cluster, and says what to do next. The functions are
// pure, and return the most severe findings first.
#pragma once

#include <vector>

#include "check/check_input.h"
#include "check/finding.h"

namespace stowage::check {

std::vector<CheckFinding> checkCluster(const CheckInput& input, const snapshot::Snapshot& snapshot);

// Runs only the rules that need no live cluster, for a snapshot that was read from files.
std::vector<CheckFinding> checkObjects(const snapshot::Snapshot& snapshot);

}  // namespace stowage::check
