// Pure functions that compare the desired and actual PodDisruptionBudgets of a group, and find
// other budgets that conflict with them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "statefulgroup/plan/shard_view.h"

namespace stowage::statefulgroup {

struct ObservedBudget {
  int shard = 0;
  std::string name;
  std::optional<int> wanted;               // minAvailable; nullopt: none is needed
  kubeapi::PodDisruptionBudgetPtr budget;  // of the group; null: none
  std::string name_conflict;               // a budget of that name is not the group's; else empty
  bool drifted = false;                    // other fields of it were changed
  bool orphan = false;                     // `budget` has no owner: it is to be adopted

  // Returns whether the budget has the desired spec.
  [[nodiscard]] bool isUpToDate() const;
  // Returns whether the disruption controller has also observed that spec, so that it applies to
  // evictions.
  [[nodiscard]] bool isInForce() const;
  kubeapi::group::UnhealthyEviction policy = kubeapi::group::UnhealthyEviction::kIfHealthyBudget;
};

struct ObservedBudgets {
  std::vector<ObservedBudget> shards;  // in the order of the observed shards
  // Another budget that selects a pod of the group: evictions of that pod fail.
  std::string conflict;
};

// Returns the minAvailable that applies to the eviction of a ready pod while no in-place restart is
// reserved, or nullopt if the shard has no budget.
std::optional<int> budgetForEvictions(const kubeapi::group::Spec& spec, const ShardView& shard);

ObservedBudgets viewBudgets(const Observed& observed, const Names& names,
                            const std::vector<ShardView>& shards);

}  // namespace stowage::statefulgroup
