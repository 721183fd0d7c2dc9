// A random cluster with startFirst is rebalanced, cordoned and drained while faults are injected.
// The pods are checked against docs/reference/move-guarantees.md. After the faults have ended,
// every drain must finish and no pod may stay released.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "testing/rebalancing/story.h"

namespace stowage::testing {

// The arguments and the result are those of playStory().
StoryResult playStartFirstStory(std::uint64_t seed, std::size_t die_at = 0);

std::vector<std::string> startFirstSituations();

}  // namespace stowage::testing
