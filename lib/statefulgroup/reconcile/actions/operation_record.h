// The steps before a voluntary disruption. The operation is first recorded on the pod, and then the
// agents are called with its id.
#pragma once

#include "statefulgroup/plan/operation.h"
#include "statefulgroup/reconcile/actions/action_context.h"

namespace stowage::statefulgroup {

// Records the operation on the pod if necessary, and updates `preconditions` to the written
// version. If isRefused() is true for the result, an admission policy forbids all changes of the
// pod.
Answer recordOperation(const ActionContext& context, const kubeapi::MemberPod& pod,
                       const Operation& operation, Preconditions& preconditions);

// Reads the pod again after the hooks, updates `preconditions`, and returns kStale if it has
// changed. Some databases write to their own pods constantly, so after the first change in an
// operation, only changes that affect the decision count.
ActionResult checkUnchanged(const ActionContext& context, const kubeapi::MemberPod& pod,
                            const Operation& operation, Preconditions& preconditions);

// Whether the spec has hooks that are called before a disruption. `permanent`: the member leaves.
bool hasHooksBefore(const kubeapi::group::Spec& spec, bool permanent);

// Succeeds when all required hooks allow the disruption.
ActionResult askAgentsBefore(const ActionContext& context, Replica replica,
                             const kubeapi::MemberPod& pod, const Operation& operation);

}  // namespace stowage::statefulgroup
