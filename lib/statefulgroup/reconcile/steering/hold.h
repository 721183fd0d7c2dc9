// The hold is the chart's admission policy that refuses the StatefulSet controller's deletions of
// pods with the label kSteeredByLabel. These functions maintain that label, and check the policy.
#pragma once

#include <string>
#include <vector>

#include "statefulgroup/reconcile/group_context.h"
#include "statefulgroup/reconcile/result_builder.h"

namespace stowage::statefulgroup {

// Labels the StatefulSet's pods, so that the caches show them, and holds the desired ones. Returns
// whether a pod has changed.
bool syncMemberLabels(const GroupContext& context, ResultBuilder& result);

// Ends the hold once `steering.budget_fault` has lasted for a minute. A shorter one is usual: Helm
// renames a PodDisruptionBudget by creating the new one before it deletes the old one.
void checkBudgets(const GroupContext& context, Steering& steering, ResultBuilder& result);

// Ends the operator's updates if the hold does not work. The StatefulSet controller then updates
// the pods itself, and both together could stop two members at once.
void checkHold(const GroupContext& context, Steering& steering, ResultBuilder& result);

bool hasHoldLabel(const kubeapi::MemberPod& pod);

// Removes all that the operator has written on a member's pod, and returns whether that succeeded.
// The role label stays unless the operator has set it.
bool releaseMember(const GroupContext& context, const kubeapi::MemberPod& pod,
                   ResultBuilder& result);

// Releases the held pods of a group that no longer exists, as after the removal of its finalizer by
// force. Returns the first failure.
Answer releaseAbandonedPods(ObjectApi& api, const ObjectName& group,
                            const std::vector<kubeapi::MemberPodPtr>& pods);

}  // namespace stowage::statefulgroup
