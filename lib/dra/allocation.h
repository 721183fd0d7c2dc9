// allocationOf(): the picked devices of a claim as its status.allocation. Pure function.
#pragma once

#include "dra/problem.h"

namespace stowage::dra {

kubeapi::Allocation allocationOf(const Problem& problem, const ClaimToAllocate& claim);

}  // namespace stowage::dra
