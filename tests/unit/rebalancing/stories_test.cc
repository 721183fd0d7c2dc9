// Random stories, judged by testing/rebalancing/invariants.h. STOWAGE_STORIES says how many, and
// STOWAGE_FIRST_STORY the first seed.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <string>

#include "testing/rebalancing/story.h"

namespace stowage::testing {
namespace {

std::uint64_t fromEnvironment(const char* name, std::uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text == nullptr ? otherwise : std::stoull(text);
}

TEST(RebalancerStories, KeepTheInvariants) {
  const std::uint64_t first = fromEnvironment("STOWAGE_FIRST_STORY", 1);
  const std::uint64_t stories = fromEnvironment("STOWAGE_STORIES", 500);
  std::size_t evictions = 0;
  for (std::uint64_t seed = first; seed < first + stories; ++seed) {
    const StoryResult result = playStory(seed);
    EXPECT_TRUE(result.violations.empty())
        << fmt::format("story {}: {}", seed, fmt::join(result.violations, "\n"));
    evictions += result.evictions;
  }
  fmt::print("{} stories, {} evictions\n", stories, evictions);
  EXPECT_GT(evictions, stories / 2) << "too few pods move to show anything";
}

TEST(RebalancerStories, APodWaitsForTheEvictedPodOfAFailedMove) {
  EXPECT_EQ(playStory(7119).violations, std::vector<std::string>());
}

TEST(RebalancerStories, KeepTheInvariantsIfTheLeaderDiesAtAnyCall) {
  const std::uint64_t stories = 5 + fromEnvironment("STOWAGE_STORIES", 0) / 400;
  std::size_t deaths = 0;
  for (std::uint64_t seed = 1; seed <= stories; ++seed) {
    for (std::size_t call = playStory(seed).calls; call > 0; --call, ++deaths) {
      const StoryResult result = playStory(seed, call);
      ASSERT_TRUE(result.violations.empty())
          << fmt::format("story {}, call {}: {}", seed, call, fmt::join(result.violations, "\n"));
    }
  }
  fmt::print("{} stories, {} deaths\n", stories, deaths);
  EXPECT_GT(deaths, 20U);
}

}  // namespace
}  // namespace stowage::testing
