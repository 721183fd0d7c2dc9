// A story is a small random cluster, and the things that its owners do with it. Pure functions.
#pragma once

#include <cstdint>
#include <string>

#include "scenarios/scenario.h"

namespace stowage::scenarios {

// The seed determines the whole story.
Scenario storyOf(std::uint64_t seed);
// Returns a text such as "scale app-3 (StatefulSet, 1 cores, 4 GiB, local volume) to 2".
std::string describe(const Scenario& story, const Scenario::Step& step);

}  // namespace stowage::scenarios
