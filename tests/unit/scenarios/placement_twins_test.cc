// Searches random scenarios ("stories") for cases in which the default profile does worse than
// kube-scheduler's defaults. STOWAGE_STORIES sets the number of scenarios, and STOWAGE_FIRST_STORY
// the first seed.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>

#include "simulation/policies.h"
#include "unit/scenarios/stories.h"
#include "unit/scenarios/twins.h"

namespace stowage::scenarios {
namespace {

std::uint64_t storySetting(const char* name, std::uint64_t fallback) {
  const char* text = std::getenv(name);
  return text == nullptr ? fallback : std::stoull(text);
}

TEST(PlacementTwins, PackingIsNoWorseThanSpreadingExceptInDocumentedCases) {
  const scheduling::Profile profile = scheduling::defaultProfile(kOurScheduler);
  const std::uint64_t first = storySetting("STOWAGE_FIRST_STORY", 1);
  const std::uint64_t stories = storySetting("STOWAGE_STORIES", 100);
  std::map<std::string, int> counts;
  std::map<bool, std::pair<double, int>> costs;  // The key is true for local volumes.
  for (std::uint64_t seed = first; seed < first + stories; ++seed) {
    const Scenario story = storyOf(seed);
    const TwinResult result = playTwins(story, profile);
    auto& [cost, played] =
        costs[std::ranges::count(story.workloads, Scenario::Workload::Storage::kLocal,
                                 &Scenario::Workload::storage) > 0];
    cost += result.cost;
    ++played;
    for (const Harm& harm : result.harms) {
      if (harm.exception != nullptr) {
        ++counts[fmt::format("{}, exception \"{}\": {}", harm.kind, harm.exception->name,
                             harm.exception->reason)];
        continue;
      }
      // Shortening a scenario is slow, so only the first failure of each kind is printed with
      // timelines.
      const bool is_first = ++counts[fmt::format("{}, FAULT", harm.kind)] == 1;
      ADD_FAILURE() << "story " << seed << ", app" << harm.workload << ": " << harm.kind << "\n"
                    << (is_first ? explainHarm(story, profile, harm) : "");
    }
  }
  fmt::print("Workloads that were worse off than in the control, in {} stories:\n", stories);
  for (const auto& [what, count] : counts) fmt::print("{:6}  {}\n", count, what);
  for (const auto& [local, sum] : costs)
    fmt::print("Mean cost of {} stories {} local volumes: {:.2f}\n", sum.second,
               local ? "with" : "without", sum.first / sum.second);
}

TEST(PlacementTwins, TheCheckerFindsEveryKindOfHarmWithMostAllocated) {
  const scheduling::Profile careless =
      simulation::profileOf(*simulation::findPolicy("most-allocated"), "");
  const std::set<std::string_view> all = {kPending, kOneNode, kOneZone};
  std::set<std::string_view> found;
  for (std::uint64_t seed = 1; seed <= 50 && found != all; ++seed) {
    for (const Harm& harm : playTwins(storyOf(seed), careless).harms) {
      if (harm.exception == nullptr) found.insert(harm.kind);
    }
  }
  EXPECT_EQ(found, all);
}

}  // namespace
}  // namespace stowage::scenarios
