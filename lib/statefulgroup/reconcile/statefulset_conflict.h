// Handles the return of the StatefulSet from which a group was migrated, as after `helm upgrade` or
// `helm rollback`. It would take the name and the claims of the next pod that is deleted.
#pragma once

#include <optional>
#include <string>

#include "statefulgroup/reconcile/group_context.h"
#include "statefulgroup/reconcile/result_builder.h"

namespace stowage::statefulgroup {

// Returns the message for the condition Degraded, or an empty string if there is no conflict.
std::string findStatefulSetConflict(const GroupContext& context, ResultBuilder& result);

// For a group that is being deleted, removes the group from the pods that the StatefulSet would
// adopt, so that they keep running. If it returns a result, the reconcile ends and stops no pod.
std::optional<controlloop::ReconcileResult> releaseToStatefulSet(const GroupContext& context,
                                                                 ResultBuilder& result);

}  // namespace stowage::statefulgroup
