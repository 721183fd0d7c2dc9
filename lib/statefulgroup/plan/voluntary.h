// Pure helpers for the rules that disrupt available members. Private to lib/statefulgroup/plan.
#pragma once

#include "statefulgroup/plan/plan_draft.h"

namespace stowage::statefulgroup {

// Chooses eviction if the PodDisruptionBudget can allow it, and deletion otherwise.
Removal removalOf(const PlanDraft& draft, const Member& member);

// Clears the operations of other members that have not begun, because they make those members count
// as unavailable and raise the budget. Returns true if there were any, in which case `member` must
// wait.
bool postponeOthers(PlanDraft& draft, const Member& member);

}  // namespace stowage::statefulgroup
