// Runs a random scenario with startFirst, the setting that starts a replacement before the old pod
// is evicted. The cluster is rebalanced, cordoned and drained while faults are injected, and its
// pods are checked against docs/reference/move-guarantees.md. After the faults have ended, every
// drain must finish and no pod may stay detached from its ReplicaSet.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "testing/rebalancing/story.h"

namespace stowage::testing {

// The arguments and the result have the same meaning as for playStory() in story.h.
StoryResult playStartFirstStory(std::uint64_t seed, std::size_t die_at = 0);

std::vector<std::string> startFirstSituations();

}  // namespace stowage::testing
