// An explanation for people: the answer in one sentence, then what would help, then the details.
// Pure functions.
#pragma once

#include <string>

#include "explain/explanation.h"
#include "explain/pending_pods.h"

namespace stowage::kubectl {

// `colours`: for a terminal that shows them.
std::string explanationText(const explain::Explanation& explanation, bool colours = false);
std::string pendingPodsText(const explain::PendingPods& list, bool colours = false);

}  // namespace stowage::kubectl
