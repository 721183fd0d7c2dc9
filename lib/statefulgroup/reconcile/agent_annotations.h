// Keeps the annotations for stowage-agent up to date, whatever the revision of a pod: the
// operator's account, whether the operator stops the group, and the commands of the hooks.
#pragma once

#include "statefulgroup/plan/group_plan.h"
#include "statefulgroup/reconcile/group_context.h"
#include "statefulgroup/reconcile/result_builder.h"
#include "statefulgroup/revision_history.h"

namespace stowage::statefulgroup {

// Call it before pods are deleted: the kubelet passes no annotation on to a terminating pod.
void syncAgentAnnotations(const GroupContext& context, const ObservedGroup& group,
                          const RevisionHistory& history, bool stopping, ResultBuilder& result);

}  // namespace stowage::statefulgroup
