// Builds the one-screen summary of `simulate --compare`: the estimated saving, the utilization, the
// recommended actions and the command to run next. The functions are pure.
#pragma once

#include "cmd/kubectl-stowage/simulate/outline.h"

namespace stowage::kubectl {

Section nextCommandSection(const Answer& answer);
// Lists the best actions, or the reasons why there are none, and then the next command.
std::vector<Section> adviceSections(const Answer& answer);

Outline shortOutlineOf(const Answer& answer, const snapshot::Snapshot& snapshot);

}  // namespace stowage::kubectl
