// Hashes that are the same in every process, machine and version, so that decisions based on them
// survive a restart. Texts are hashed with the 64 bits of XXH3.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/rng.h"

namespace stowage::placement {

std::uint64_t hashOfText(std::string_view text);

// Combines two hashes. Their order matters.
inline std::uint64_t hashOfBoth(std::uint64_t first, std::uint64_t second) {
  // Rng::next() applies the finaliser of splitmix64, so every input bit affects the result.
  return base::Rng(base::Rng(first).next() ^ second).next();
}

}  // namespace stowage::placement
