// This test runs each random drain scenario ("story") with Stowage and without it (the control),
// and compares what a user sees. A "harm" is an outcome that is worse with Stowage. Stowage holds
// (temporarily refuses) the eviction of a last replica, and releases (detaches) it from its
// ReplicaSet so that a replacement, the surge pod, starts first. The comparison uses none of the
// product's logic, so it also finds rules that are wrong or missing. STOWAGE_STORIES sets the
// number of scenarios, and STOWAGE_FIRST_STORY the first seed.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>

#include "testing/rebalancing/drain_story.h"

namespace stowage::testing {
namespace {

using Capacity = DrainStory::Capacity;
using Fault = DrainStory::Fault;
using Kind = DrainStory::Kind;
using Harm = std::string_view;

constexpr Harm kLongerOutage = "the outages are longer";
constexpr Harm kMoreDown = "more workloads end without a pod";
constexpr Harm kDrainStuck = "the drain does not end";
constexpr Harm kUnprotected = "a pod that can start first has an outage";
constexpr Harm kUnreported = "an outage has no event";
constexpr Harm kStillReleased = "a pod stays released";
constexpr Harm kLacksReplicas = "a workload lacks replicas";

constexpr int kHoldSeconds = 90;

template <typename Field>
int total(const DrainOutcome& outcome, Field field) {
  int sum = 0;
  for (const DrainOutcome::Workload& each : outcome.workloads) sum += static_cast<int>(each.*field);
  return sum;
}

// Returns true if the new pod has capacity, and becomes ready before the hold's deadline and before
// the old machine is switched off.
bool canStartInTime(const DrainStory& story, const DrainStory::Workload& workload) {
  if (story.capacity != Capacity::kPlenty || story.fault == Fault::kNoScheduler) return false;
  for (const Kind kind : {Kind::kRecreate, Kind::kStatefulSet, Kind::kSecondPodCrashes,
                          Kind::kSecondPodWaits, Kind::kZoneSpread}) {
    if (workload.kind == kind) return false;
  }
  // Stowage does not release a system pod, or a pod of a broken rollout, if a PodDisruptionBudget
  // blocks its eviction.
  if ((workload.kind == Kind::kPolicyEngine || workload.kind == Kind::kBrokenRollout) &&
      workload.budget == DrainStory::Budget::kBlocking)
    return false;
  // A second drain can evict the new pod, which then starts again. If that drain evicts pods one by
  // one, it may reach the new pod only when that pod is nearly ready.
  const int lost = story.second_drain && story.one_by_one
                       ? std::max(workload.start, *story.second_drain)
                       : story.second_drain.value_or(0);
  const int ready = workload.start + lost + (story.fault == Fault::kNewLeader ? 25 : 10);
  return ready < kHoldSeconds &&
         (!story.removesMachines() || ready < *story.timeout + story.ending_delay);
}

bool losesProtectedPod(const DrainStory& story, const DrainOutcome& outcome) {
  bool loses = false;
  for (std::size_t i = 0; i < story.workloads.size(); ++i) {
    const bool is_protected = canStartInTime(story, story.workloads[i]);
    // No pod can start while the policy engine is down.
    if (!is_protected && story.workloads[i].kind == Kind::kPolicyEngine) return false;
    loses |= is_protected && outcome.workloads[i].outages > 0;
  }
  return loses;
}

std::set<Harm> compare(const DrainStory& story, const DrainOutcome& with,
                       const DrainOutcome& control) {
  using Seen = DrainOutcome::Workload;
  const int workloads = static_cast<int>(story.workloads.size());
  std::set<Harm> harms;
  if (total(with, &Seen::seconds_down) >
      total(control, &Seen::seconds_down) + story.retry * total(with, &Seen::outages))
    harms.insert(kLongerOutage);
  if (total(with, &Seen::is_down) > total(control, &Seen::is_down)) harms.insert(kMoreDown);
  // If an evictor rarely retries, the eviction of each pod can be held twice.
  const int holds = (kHoldSeconds + 2 * story.retry) * (story.one_by_one ? workloads : 1);
  if (control.drained_at && !with.drained_at &&
      (!story.timeout || *story.timeout > *control.drained_at + holds))
    harms.insert(kDrainStuck);
  if (losesProtectedPod(story, with)) harms.insert(kUnprotected);
  if (with.unreported_outages > 0) harms.insert(kUnreported);
  // No pod can be given back while the policy engine refuses all patches.
  if (with.has_released_pods && !with.is_admission_down) harms.insert(kStillReleased);
  if (total(control, &Seen::has_replicas) == workloads &&
      total(with, &Seen::has_replicas) < workloads)
    harms.insert(kLacksReplicas);
  return harms;
}

// Returns the harms of a scenario. If pods compete for capacity, or can be scheduled to the node
// that is drained next, the outcome depends on the order of scheduling. A harm then counts only if
// it occurs with Stowage in every order, and the control avoids it in at least a quarter of the
// orders.
std::set<Harm> harmsOf(const DrainStory& story) {
  constexpr std::uint64_t kOrders = 16;
  const DrainOutcome with = playDrainStory(story, true, 0);
  const DrainOutcome control = playDrainStory(story, false, 0);
  std::set<Harm> harms = compare(story, with, control);
  if (story.capacity != Capacity::kShort && story.capacity != Capacity::kNodeArrives &&
      !story.second_drain)
    return harms;
  std::erase_if(harms, [&](Harm harm) {
    if (harm == kUnreported || harm == kStillReleased) return false;
    std::uint64_t avoided = 1;
    for (std::uint64_t luck = 1; luck < kOrders; ++luck) {
      if (!compare(story, playDrainStory(story, true, luck), control).contains(harm)) return true;
      if (avoided < kOrders / 4)
        avoided += compare(story, with, playDrainStory(story, false, luck)).count(harm);
    }
    return avoided < kOrders / 4;
  });
  return harms;
}

bool hasPodOnOpenNode(const DrainStory& story, const DrainStory::Workload& workload) {
  return workload.nodes.find_first_of(story.second_drain ? "c" : "bc") != std::string::npos;
}

// Returns true if some of the workload's pods are evicted at once, although it has no pod on a
// schedulable node.
bool isNeitherHeldNorDelayed(const DrainStory& story, const DrainStory::Workload& workload) {
  if (hasPodOnOpenNode(story, workload)) return false;
  return workload.nodes.size() > 1 || workload.kind == Kind::kRecreate ||
         workload.kind == Kind::kStatefulSet;
}

// Returns the known limitation that explains the harm, or an empty string. docs/reference/drains.md
// documents each limitation.
std::string_view exceptionFor(const DrainStory& story, Harm harm) {
  const auto any = [&](const auto& matches) {
    return std::ranges::any_of(story.workloads, matches);
  };
  const bool has_several = story.workloads.size() > 1;
  const bool is_short =
      story.capacity == Capacity::kShort || story.capacity == Capacity::kNodeArrives;
  const bool has_crashes =
      any([](const auto& each) { return each.kind == Kind::kSecondPodCrashes; });
  const bool has_spread = any([](const auto& each) { return each.kind == Kind::kZoneSpread; });
  if (harm == kUnreported || harm == kStillReleased) return {};
  // The drain times out before it reaches the last pods, and Stowage does not evict them itself.
  if (story.one_by_one && story.removesMachines() && !playDrainStory(story, true, 0).drained_at)
    return "holds add up, and the machine is removed";
  if (harm == kUnprotected) return {};
  // Stowage cannot know that the old pod's machine is off, so that a replacement could now start.
  if (story.removesMachines() &&
      (story.capacity == Capacity::kFullQuota ||
       ((has_crashes || has_spread) && !playDrainStory(story, true, 0).drained_at)))
    return "no second pod can run, and the machine is removed";
  // Only the leader releases pods, and a new leader takes over after 15 seconds.
  if (story.fault == Fault::kNewLeader && story.removesMachines() &&
      *story.timeout + story.ending_delay <= story.fault_number + 15)
    return "there is no leader, and the machine is removed";
  if (!has_several) return {};
  // When a pod ends, the freed quota goes to whichever controller creates a pod first.
  if (story.capacity == Capacity::kFullQuota) return "workloads share a full quota";
  // The pods that take the capacity may be the last replicas of their own workload, so delaying
  // their eviction could cause an outage too.
  if (is_short && any([&](const auto& each) { return isNeitherHeldNorDelayed(story, each); }))
    return "pods that are not delayed take scarce capacity";
  // The webhook keeps capacity for surge pods by delaying other evictions, but that delay is
  // shorter than a leader change.
  if (is_short && story.fault == Fault::kNewLeader)
    return "capacity is scarce, and there is no leader";
  // The surge pod either stays in its crash backoff, or is removed and can lose its capacity to a
  // pod that is evicted later.
  if (is_short && has_crashes) return "the second pod crashes, and capacity is scarce";
  // The capacity goes to the last replica of another workload, whose surge pod can use it at once.
  const auto needs_surge_pod = [&](const auto& each) { return !hasPodOnOpenNode(story, each); };
  if (is_short && has_spread && std::ranges::count_if(story.workloads, needs_surge_pod) > 1)
    return "a spread constraint blocks the second pod, and capacity is scarce";
  // The control moves fewer pods, because its drain never gets past the budget.
  if ((is_short || story.one_by_one) &&
      any([](const auto& each) { return each.budget == DrainStory::Budget::kBlocking; }) &&
      !playDrainStory(story, false, 0).drained_at)
    return "a budget blocks the drain of the control";
  return {};
}

DrainStory shrink(const DrainStory& story, Harm harm) {
  for (const DrainStory& simpler : simplerStories(story)) {
    if (harmsOf(simpler).contains(harm) && exceptionFor(simpler, harm).empty())
      return shrink(simpler, harm);
  }
  return story;
}

std::uint64_t setting(const char* name, std::uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text == nullptr ? otherwise : std::stoull(text);
}

TEST(DrainTwins, NoDrainIsWorseWithStowage) {
  const std::uint64_t first = setting("STOWAGE_FIRST_STORY", 1);
  const std::uint64_t stories = setting("STOWAGE_STORIES", 200);
  std::map<std::string, std::uint64_t> counts;
  for (std::uint64_t seed = first; seed < first + stories; ++seed) {
    const DrainStory story = drawDrainStory(seed);
    for (const Harm harm : harmsOf(story)) {
      const std::string_view exception = exceptionFor(story, harm);
      const std::uint64_t count =
          ++counts[fmt::format("{} ({})", harm, exception.empty() ? "no exception" : exception)];
      if (!exception.empty()) continue;
      ADD_FAILURE() << fmt::format("story {}: {}\n{}", seed, harm, describe(story));
      // Shrinking is slow, so only the first stories of each kind are shown.
      if (count > setting("STOWAGE_SHOWN_STORIES", 3)) continue;
      const DrainStory small = shrink(story, harm);
      fmt::print("{}\nwith Stowage:\n{}without:\n{}", describe(small),
                 playDrainStory(small, true, 0).timeline, playDrainStory(small, false, 0).timeline);
    }
  }
  fmt::print("{} stories\n", stories);
  for (const auto& [what, count] : counts) fmt::print("{:7} stories: {}\n", count, what);
}

}  // namespace
}  // namespace stowage::testing
