// Computes the key figures at the top of an HTML report. The function is pure.
#pragma once

#include <vector>

#include "cmd/kubectl-stowage/simulate/html_page.h"
#include "cmd/kubectl-stowage/simulate/question.h"

namespace stowage::kubectl {

// The result is empty unless the answer is about a saving or about a drain of all nodes.
std::vector<KeyFigure> keyFiguresOf(const Answer& answer);

}  // namespace stowage::kubectl
