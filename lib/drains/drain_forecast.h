// Predicts what happens to each workload when nodes are drained in turn, as in an upgrade that adds
// a new node first. It assumes `kubectl drain --ignore-daemonsets --delete-emptydir-data` without a
// pause between nodes, and asks the same rules as the eviction webhook. Pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "drains/vocabulary.h"

namespace stowage::drains {

// The values are ordered from best to worst.
enum class DrainOutcome : std::uint8_t { kUp, kUnknown, kOutage, kBlocks };

// Explains the outcome with Stowage. The worst cause comes first.
enum class DrainCause : std::uint8_t {
  kNoController,
  kSeveralBudgets,
  kStrictBudget,
  kBudgetOfPrimary,  // The budget selects only some pods, and an operator may change which.
  kUnreadyPods,
  kTiedToNode,
  kNoDeployment,
  kOtherController,
  kNoSurge,
  kVolume,
  kQuota,
  kSpotNode,
  kNotSelected,
  kNoSecondPod,  // Any other rule keeps a second pod from starting.
  kNoBudget,
  kJob,
  kAlreadyDown,
  kInputMissing,
  kReleased,  // Stowage starts a second pod, so that the budget allows the eviction.
  kHeld,
  kNone,
};

struct WorkloadForecast {
  kubeapi::PodPtr pod;  // This is the pod that `why` speaks of.
  Symbol kind = {};
  Symbol name = {};
  std::size_t ready_pods = 0;
  DrainOutcome without_stowage = DrainOutcome::kUp;
  DrainOutcome with_stowage = DrainOutcome::kUp;
  DrainCause cause = DrainCause::kNone;
  std::string why = {};
  // Names the rule that keeps the webhook from holding the pod, if there is one.
  const char* rule = "";
  bool depends_on_timing = false;
  // It has one replica, and Stowage may start a second pod beside it, now or later.
  bool may_run_twice = false;
  std::string lost_data = {};
  // These two put a protection by Stowage in doubt.
  bool lacks_probe = false;
  bool starts_slowly = false;

  [[nodiscard]] bool isProtected() const {
    return cause == DrainCause::kHeld || cause == DrainCause::kReleased;
  }
  // Returns, for example, "shop/web".
  [[nodiscard]] std::string key() const { return pod->meta.ns.str() + "/" + name.str(); }
};
// It is sorted by namespace and name.
using DrainForecast = std::vector<WorkloadForecast>;

// Assumes that the eviction webhook works. With `nodes`, only those are drained, and the result has
// only their workloads.
DrainForecast forecastDrain(const MoveRules& rules, std::span<const Symbol> nodes = {});
// A namespace that the snapshot lacks counts as one without labels.
DrainForecast forecastDrain(const snapshot::Snapshot& snapshot,
                            const config::SchedulerConfig& config,
                            std::span<const Symbol> nodes = {});

// Returns the settings that protect most, for a scheduler that runs in `own_namespace`.
config::SchedulerConfig configForAllNamespaces(const std::string& own_namespace);

}  // namespace stowage::drains
