// playStartFirstStory(): a random cluster with startFirst is rebalanced, cordoned and drained while
// the troubles of all stories happen. It is judged by docs/reference/move-guarantees.md,
// from the pods alone. Then the trouble ends: a drain must end, and no pod may stay released.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "testing/rebalancing/story.h"

namespace stowage::testing {

// As playStory().
StoryResult playStartFirstStory(std::uint64_t seed, std::size_t die_at = 0);

std::vector<std::string> startFirstSituations();

}  // namespace stowage::testing
