// The last step of a reconcile: the status of the group, with the events and metrics that follow
// from its changes.
#pragma once

#include "statefulgroup/reconcile/group_context.h"
#include "statefulgroup/reconcile/result_builder.h"
#include "statefulgroup/status/group_status.h"

namespace stowage::statefulgroup {

void writeStatus(const GroupContext& context, const StatusInput& input, ResultBuilder& result);

// Reports in the status that the operator cannot decode the group's spec.
void writeStatusOfUnreadable(const GroupContext& context, ResultBuilder& result);

}  // namespace stowage::statefulgroup
