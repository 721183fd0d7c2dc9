// A story is a random test scenario: a small cluster, and a series of changes that its users make.
// These functions are pure.
#pragma once

#include <cstdint>
#include <string>

#include "scenarios/scenario.h"

namespace stowage::scenarios {

// The same seed always gives the same story.
Scenario storyOf(std::uint64_t seed);
// Returns a text such as "scale app-3 (StatefulSet, 1 cores, 4 GiB, local volume) to 2".
std::string describe(const Scenario& story, const Scenario::Step& step);

}  // namespace stowage::scenarios
