#include "scheduling/algorithm/preemption/select_victims.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "scheduling/algorithm/preemption/victim_order.h"

namespace stowage::scheduling {
namespace {

using kubeapi::PodPtr;

void sortByImportance(std::vector<PodPtr>& pods) {
  std::sort(pods.begin(), pods.end(),
            [](const PodPtr& a, const PodPtr& b) { return moreImportant(*a, *b); });
}

// A pod, and the pods that are spared or evicted with it.
struct VictimUnit {
  PodPtr pod;
  std::vector<PodPtr> siblings;
  VictimRole role = VictimRole::kAlone;
  bool contested = false;
  std::size_t violations = 0;
};

// Returns the units with the most important first. Ties in priority are broken by the role in a
// gang, then by the number of pods, and then by which scheduler replaces the pod.
std::vector<VictimUnit> unitsOf(WhatIf& node, std::vector<PodPtr> pods) {
  sortByImportance(pods);
  std::vector<VictimUnit> units;
  units.reserve(pods.size());
  bool any_special = false;
  for (PodPtr& pod : pods) {
    std::vector<PodPtr> siblings = node.siblingsOf(*pod);
    const VictimRole role = node.roleOf(*pod);
    const bool contested = node.isReplacedByOthers(*pod);
    any_special |= contested || !siblings.empty() || role != VictimRole::kAlone;
    units.push_back({std::move(pod), std::move(siblings), role, contested});
  }
  if (!any_special) return units;
  std::ranges::stable_sort(units, std::greater(), [](const VictimUnit& unit) {
    return std::tuple(unit.pod->spec.priority, unit.role, unit.siblings.size(), unit.contested);
  });
  return units;
}

// Puts the unit back if the preemptor still fits beside it. Otherwise its pods are victims.
void reprieve(WhatIf& node, const VictimUnit& unit, Victims& victims) {
  node.putBack(unit.pod);
  if (node.fits()) return;
  node.takeOff(unit.pod);
  victims.pods.push_back(unit.pod);
  victims.pods.insert(victims.pods.end(), unit.siblings.begin(), unit.siblings.end());
  victims.contested |= unit.contested;
  victims.violations += unit.violations;
}

}  // namespace

Victims selectVictims(WhatIf& node, std::vector<PodPtr> evictable, const DisruptionBudgets& budgets,
                      const kubeapi::SchedulerFeatures& features) {
  Victims result;
  if (evictable.empty()) return result;
  for (const PodPtr& pod : evictable) node.takeOff(pod);
  if (!node.fits()) {
    result.outcome = Victims::Outcome::kDoesNotFit;
    return result;
  }
  std::vector<VictimUnit> units = unitsOf(node, std::move(evictable));
  BudgetLedger ledger = node.spent() != nullptr ? *node.spent() : BudgetLedger(budgets, features);
  for (VictimUnit& unit : units) {
    if (ledger.overdraws(*unit.pod)) ++unit.violations;
    for (const PodPtr& sibling : unit.siblings)
      unit.violations += ledger.overdraws(*sibling) ? 1 : 0;
    if (unit.violations > 0) reprieve(node, unit, result);
  }
  for (const VictimUnit& unit : units) {
    if (unit.violations == 0) reprieve(node, unit, result);
  }
  sortByImportance(result.pods);
  result.outcome = result.pods.empty() ? Victims::Outcome::kNoneNeeded : Victims::Outcome::kFound;
  return result;
}

}  // namespace stowage::scheduling
