// allocationOf() builds a claim's status.allocation from the picked devices. Pure function.
#pragma once

#include "dra/problem.h"

namespace stowage::dra {

kubeapi::Allocation allocationOf(const Problem& problem, const ClaimToAllocate& claim);

}  // namespace stowage::dra
