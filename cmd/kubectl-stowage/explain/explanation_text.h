// Formats an explanation for the terminal: first the answer in one sentence, then what would help,
// and then the details. The functions are pure.
#pragma once

#include <string>

#include "explain/explanation.h"
#include "explain/pending_pods.h"

namespace stowage::kubectl {

// If `colours` is true, the text contains the terminal's colour codes.
std::string explanationText(const explain::Explanation& explanation, bool colours = false);
std::string pendingPodsText(const explain::PendingPods& list, bool colours = false);

}  // namespace stowage::kubectl
