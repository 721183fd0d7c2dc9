// A story is a random test scenario. playStory() rebalances a random cluster while it injects
// faults, and checks the run with Promises and Invariants. After the faults have ended, the plan
// must finish. A quarter of the stories have no faults, and must carry out their first plan.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace stowage::testing {

struct StoryResult {
  // The violated guarantees, followed by a log of the scenario. Empty if there are no violations.
  std::vector<std::string> violations;
  std::set<std::string> reached;  // The storySituations() that have occurred.
  std::size_t evictions = 0;
  std::size_t calls = 0;  // The number of points at which the leader can crash.
};

// The same arguments always give the same result. Unless `die_at` is 0, the leader crashes at that
// point, counted as in StoryResult::calls.
StoryResult playStory(std::uint64_t seed, std::size_t die_at = 0);

// Returns the names of the faults that can occur during a move, and of the situations in which a
// guarantee could be violated.
std::vector<std::string> storySituations();

}  // namespace stowage::testing
