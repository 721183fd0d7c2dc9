// Detects that the StatefulSet from which a group was migrated has come back, as it does with the
// next `helm upgrade`. It would take the name and the claims of the next pod that is deleted.
#pragma once

#include <string>

#include "statefulgroup/reconcile/group_context.h"
#include "statefulgroup/reconcile/result_builder.h"

namespace stowage::statefulgroup {

// Returns the message for the condition Degraded, or an empty string if there is no conflict.
std::string findStatefulSetConflict(const GroupContext& context, ResultBuilder& result);

}  // namespace stowage::statefulgroup
