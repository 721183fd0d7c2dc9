// Searches random scenarios ("stories") for cases in which the default profile does worse than
// kube-scheduler's defaults. STOWAGE_STORIES sets the number of scenarios, and STOWAGE_FIRST_STORY
// the first seed.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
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

// The most workloads that an exception may excuse in the first 100 and the first 5,000 stories.
// Each is a tenth above the measured count, but at least two. bench/README.md has the counts.
struct Ceiling {
  std::string_view harm;
  std::string_view exception;
  int in_100 = 0;
  int in_5000 = 0;
};
constexpr auto kCeilings = std::to_array<Ceiling>({
    {kPending, "all nodes are full", 9, 277},
    {kPending, "forgotten size", 2, 21},
    {kPending, "lost volume", 7, 320},
    {kPending, "new DaemonSet", 10, 294},
    {kPending, "only node is full", 9, 574},
    {kPending, "pod affinity", 29, 964},
    {kMajorityOnNode, "no room", 9, 306},
    {kMajorityOnNode, "others left", 2, 20},
    {kMajorityOnNode, "precedence", 3, 21},
    {kMajorityInZone, "no room", 4, 163},
    {kMajorityInZone, "others left", 2, 4},
    {kMajorityInZone, "precedence", 2, 6},
    {kOneNode, "no room", 9, 497},
    {kOneNode, "others left", 3, 33},
    {kOneNode, "precedence", 2, 23},
    {kOneZone, "no room", 8, 385},
    {kOneZone, "only empty nodes", 11, 756},
    {kOneZone, "others left", 4, 46},
    {kOneZone, "precedence", 4, 66},
});

// An exception without a ceiling may excuse nothing.
int ceilingOf(std::string_view harm, std::string_view exception, std::uint64_t stories) {
  for (const Ceiling& each : kCeilings) {
    if (each.harm == harm && each.exception == exception)
      return stories <= 100 ? each.in_100 : each.in_5000;
  }
  return 0;
}

TEST(PlacementTwins, PackingIsNoWorseThanSpreadingExceptInDocumentedCases) {
  const scheduling::Profile profile = scheduling::defaultProfile(kOurScheduler);
  const std::uint64_t first = storySetting("STOWAGE_FIRST_STORY", 1);
  const std::uint64_t stories = storySetting("STOWAGE_STORIES", 100);
  std::map<std::pair<std::string_view, Exception>, int> excused;
  std::map<std::string_view, int> faults;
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
        ++excused[{harm.kind, *harm.exception}];
        continue;
      }
      // Shortening a scenario is slow, so only the first failure of each kind is printed with
      // timelines.
      const bool is_first = ++faults[harm.kind] == 1;
      ADD_FAILURE() << "story " << seed << ", app" << harm.workload << ": " << harm.kind << "\n"
                    << (is_first ? explainHarm(story, profile, harm) : "");
    }
  }
  fmt::print("Workloads that were worse off than in the control, in {} stories:\n", stories);
  for (const auto& [harm, count] : faults) fmt::print("{:6}  {}, FAULT\n", count, harm);
  for (const auto& [key, count] : excused) {
    const auto& [harm, exception] = key;
    fmt::print("{:6}  {}, exception \"{}\": {}\n", count, harm, exception.name, exception.reason);
    if (first + stories > 5001) continue;  // Later stories have no ceilings.
    EXPECT_LE(count, ceilingOf(harm, exception.name, first + stories - 1))
        << harm << ", " << exception.name;
  }
  for (const auto& [local, sum] : costs)
    fmt::print("Mean cost of {} stories {} local volumes: {:.2f}\n", sum.second,
               local ? "with" : "without", sum.first / sum.second);
}

TEST(PlacementTwins, TheCheckerFindsEveryKindOfHarmWithMostAllocated) {
  const scheduling::Profile careless =
      simulation::profileOf(*simulation::findPolicy("most-allocated"), "");
  const std::set<std::string_view> all = {kPending, kOneNode, kOneZone, kMajorityOnNode,
                                          kMajorityInZone};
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
