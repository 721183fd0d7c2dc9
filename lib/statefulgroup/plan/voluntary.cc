#include "statefulgroup/plan/voluntary.h"

#include <algorithm>

#include "statefulgroup/plan/budgets.h"
#include "statefulgroup/plan/disruption.h"

namespace stowage::statefulgroup {

// A budget cannot tell which member is being removed. While a shard shrinks, the budget must
// protect the members that stay, so it may forbid every eviction. The pod is then deleted instead,
// and so is a member that is behind. The action checks just before the deletion that the shard can
// spare the member.
Removal removalOf(const PlanDraft& draft, const Member& member) {
  if (!member.available()) return Removal::kDelete;
  const auto budget = budgetForEvictions(draft.spec, draft.shard);
  const auto serving = std::count_if(draft.shard.members.begin(), draft.shard.members.end(),
                                     [](const Member& other) { return other.available(); });
  return draft.shard.wanted && budget && *budget > serving - 1 ? Removal::kDelete : Removal::kEvict;
}

bool postponeOthers(PlanDraft& draft, const Member& member) {
  bool acted = false;
  for (const Member& other : draft.shard.members) {
    if (other.replica == member.replica || !hasUndeletedPod(other) || isBeingChanged(other))
      continue;
    if (!other.operation || hasBegunToLeave(other, draft.spec)) continue;
    draft.act(ClearOperation{other.replica, other.pod}, "another member leaves first",
              draft.plan.work);
    acted = true;
  }
  return acted;
}

}  // namespace stowage::statefulgroup
