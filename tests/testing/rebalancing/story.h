// playStory(): a random spread cluster is rebalanced while random things happen to it. A fourth of
// the stories are calm: there the first plan must come true.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace stowage::testing {

struct StoryResult {
  std::vector<std::string> violations;
  std::size_t evictions = 0;
  std::size_t calls = 0;  // points at which the leader can die
};

// Fully determined by its arguments. The leader dies at call number `die_at`, unless that is 0.
StoryResult playStory(std::uint64_t seed, std::size_t die_at = 0);

}  // namespace stowage::testing
