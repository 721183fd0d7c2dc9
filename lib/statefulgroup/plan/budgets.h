// The PodDisruptionBudgets of a group: what each must say now, what it says, and whether another
// budget is in the way. Pure functions.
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

  // The budget says what it must.
  [[nodiscard]] bool right() const;
  // The disruption controller has processed it as well, so evictions are judged by it.
  [[nodiscard]] bool inStep() const;
  kubeapi::group::UnhealthyEviction policy = kubeapi::group::UnhealthyEviction::kIfHealthyBudget;
};

struct ObservedBudgets {
  std::vector<ObservedBudget> shards;  // in the order of the observed shards
  // Another budget that selects a pod of the group: evictions of that pod fail.
  std::string conflict;
};

// The minAvailable that judges the eviction of a ready pod while no restart in place is reserved;
// nullopt: there is no budget.
std::optional<int> budgetForEvictions(const kubeapi::group::Spec& spec, const ShardView& shard);

ObservedBudgets viewBudgets(const Observed& observed, const Names& names,
                            const std::vector<ShardView>& shards);

}  // namespace stowage::statefulgroup
