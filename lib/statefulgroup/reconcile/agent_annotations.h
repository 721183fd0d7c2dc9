// Keeps those annotations for stowage-agent right that are no part of a revision: the operator's
// account, and whether the operator stops the group.
#pragma once

#include "statefulgroup/reconcile/group_context.h"
#include "statefulgroup/reconcile/result_builder.h"

namespace stowage::statefulgroup {

// Call it before pods are deleted: the kubelet passes no annotation on to a terminating pod.
void syncAgentAnnotations(const GroupContext& context, bool stopping, ResultBuilder& result);

}  // namespace stowage::statefulgroup
