// The Services and PodDisruptionBudgets of a group: created, corrected and deleted as the spec and
// the members of the group need them. Each function is one step of a reconcile.
#pragma once

#include <string>

#include "statefulgroup/plan/group_plan.h"
#include "statefulgroup/reconcile/group_context.h"
#include "statefulgroup/reconcile/pinned_services.h"
#include "statefulgroup/reconcile/result_builder.h"

namespace stowage::statefulgroup {

// Returns a message if another owner has the name of a headless Service, because members may then
// not find each other. It does not change pinned Services.
std::string syncServices(const GroupContext& context, const ObservedGroup& group,
                         const PinnedServices& pinned, ResultBuilder& result);

// Marks the PodDisruptionBudgets that other clients have changed.
void findBudgetDrift(const GroupContext& context, ObservedGroup& group);
void syncBudgets(const GroupContext& context, const ObservedGroup& group, ResultBuilder& result);

}  // namespace stowage::statefulgroup
