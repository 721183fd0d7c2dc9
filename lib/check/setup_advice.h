// Works out the helm command that turns Stowage on for a whole cluster (docs/guides/savings.md).
// Pure functions.
#pragma once

#include <vector>

#include "check/check.h"

namespace stowage::check {

// Returns notes about what to know first, and then the note with the command. Returns nothing if
// the installation already has the values, or if it is unclear which release should get them.
// The command turns the rebalancer on in mode DryRun, and only the next one sets Enabled.
// `overrides_context` says that the user's flags replace parts of the kubeconfig's context. Helm
// could then reach another cluster, so the note lists the values instead of a command.
std::vector<CheckFinding> adviseSetup(const CheckInput& input, const snapshot::Snapshot& snapshot,
                                      bool overrides_context = false);

}  // namespace stowage::check
