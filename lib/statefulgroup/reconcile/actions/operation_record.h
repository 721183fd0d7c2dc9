// What comes before a voluntary disruption of a member: its record on the pod, then the questions
// to the agents, which recognise the operation by the id in the record.
#pragma once

#include "statefulgroup/plan/operation.h"
#include "statefulgroup/reconcile/actions/action_context.h"

namespace stowage::statefulgroup {

// Writes the record on the pod, unless it is there. `preconditions` name the written version
// afterwards. isRefused() of the answer: an admission policy forbids every change of the pod.
Answer recordOperation(const ActionContext& context, const kubeapi::MemberPod& pod,
                       const Operation& operation, Preconditions& preconditions);

// Reads the pod after its agents were asked; `preconditions` name that version afterwards. kStale:
// it has changed. Some systems write to their own pods all the time, so after the first such change
// in an operation only those count that the operator's decision depends on.
ActionResult checkUnchanged(const ActionContext& context, const kubeapi::MemberPod& pod,
                            const Operation& operation, Preconditions& preconditions);

// Whether the spec has hooks that are called before a disruption. `for_good`: the member leaves.
bool hasHooksBefore(const kubeapi::group::Spec& spec, bool for_good);

// Done: all agents that have to be asked let the member go.
ActionResult askAgentsBefore(const ActionContext& context, Replica replica,
                             const kubeapi::MemberPod& pod, const Operation& operation);

}  // namespace stowage::statefulgroup
