// Works out the helm command that turns Stowage on for a whole cluster (docs/guides/savings.md).
// Pure functions.
#pragma once

#include <vector>

#include "cmd/kubectl-stowage/check/check.h"
#include "cmd/kubectl-stowage/connection.h"

namespace stowage::kubectl {

// Returns notes about what to know first, and then the note with the command. Returns nothing if
// the installation already has the values, or if it is unclear which release should get them.
std::vector<CheckFinding> adviseSetup(const CheckInput& input, const snapshot::Snapshot& snapshot,
                                      const Connection& connection = {});

}  // namespace stowage::kubectl
