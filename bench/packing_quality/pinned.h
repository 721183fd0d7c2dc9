// The part `pinned`: what it gains and costs that Packing places pinned pods together.
#pragma once

#include <cstddef>
#include <cstdint>

namespace stowage::packing_quality {

// Prints to standard output.
void printPinned(std::uint64_t first_seed, std::uint64_t seeds, std::size_t threads);

}  // namespace stowage::packing_quality
