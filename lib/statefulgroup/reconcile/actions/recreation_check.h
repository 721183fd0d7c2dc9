// Whether a member could be recreated, checked right before its pod is deleted for that. A cache
// may show a claim that is being deleted by now, and only the API server knows its admission
// webhooks and quotas.
#pragma once

#include "statefulgroup/plan/actions.h"
#include "statefulgroup/reconcile/actions/action_context.h"

namespace stowage::statefulgroup {

// Always succeeds if no new pod follows. It creates the missing claims of the next pod.
ActionResult checkRecreation(const ActionContext& context, const RemovePod& action);

}  // namespace stowage::statefulgroup
