// In a planned switchover, the leader's Service selects a member by its ordinal instead of its
// role, so that its endpoint changes only once (docs/decisions/0072-pinned-services.md):
//
//   role --the leader steps down--> former leader --a successor is known--> successor
//   former leader --half a second without a successor--> role
//   successor --it has the role label--> role
#pragma once

#include <map>
#include <string>
#include <vector>

#include "statefulgroup/plan/group_plan.h"
#include "statefulgroup/reconcile/group_context.h"
#include "statefulgroup/reconcile/result_builder.h"

namespace stowage::statefulgroup {

// The member that each such Service selects, by the name of the Service.
using PinnedServices = std::map<std::string, Replica>;

// Pins and unpins the Services of roles. It must run before the role labels change.
PinnedServices pinServices(const GroupContext& context, const std::vector<ShardView>& shards,
                           ResultBuilder& result);

// Returns whether the action must wait until its shard's Services select by role again. Otherwise
// a new pod with the same ordinal could get the leader's clients.
bool waitsForServices(const Action& action, const PinnedServices& pinned);

}  // namespace stowage::statefulgroup
