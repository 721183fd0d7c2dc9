// Runs the random scenarios (stories) of gang_story.h. STOWAGE_STORIES sets the number of stories,
// and STOWAGE_FIRST_STORY the first seed. A single story also prints its steps.
#include <gtest/gtest.h>

#include <cstdlib>

#include "unit/scheduling/gangs/gang_story.h"

namespace stowage::testing::gang_stories {
namespace {

std::uint64_t fromEnvironment(const char* name, std::uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text == nullptr ? otherwise : std::stoull(text);
}

TEST(GangStories, InvariantsHoldInRandomScenarios) {
  const std::uint64_t first = fromEnvironment("STOWAGE_FIRST_STORY", 1);
  const std::uint64_t stories = fromEnvironment("STOWAGE_STORIES", 300);
  Counts counts;
  for (std::uint64_t seed = first; seed < first + stories; ++seed) {
    try {
      Story(seed, counts, stories == 1).play();
    } catch (const std::runtime_error& broken) {
      ADD_FAILURE() << "story " << seed << ": " << broken.what();
    }
  }
  for (const char* what :
       {"gangs", "finished", "crashes", "refused binds", "refused volumes", "evictions"}) {
    fmt::print("{}: {}\n", what, counts[what]);
    EXPECT_GE(counts[what], stories / 10) << "too few to show anything: " << what;
  }
}

}  // namespace
}  // namespace stowage::testing::gang_stories
