// Shows how much of each node pool is requested and used. Pure functions.
#pragma once

#include <cstddef>
#include <cstdint>

#include "cmd/kubectl-stowage/simulate/outline.h"

namespace stowage::kubectl {

// Returns whether unused requests cost enough to be mentioned.
bool hasOversizedRequests(const Answer& answer);

// Returns a table of the `max_pools` most expensive pools. With `brief`, workloads with oversized
// requests are named without their figures.
Section utilizationSection(const Answer& answer, std::size_t max_pools = SIZE_MAX,
                           bool brief = false);

}  // namespace stowage::kubectl
