// Manages the finalizer that lets the operator stop a deleted group's pods in order, before the
// garbage collector deletes them. If a function returns a result, the reconcile ends with it.
#pragma once

#include <optional>

#include "controlloop/control_loop.h"
#include "statefulgroup/reconcile/group_context.h"
#include "statefulgroup/reconcile/result_builder.h"

namespace stowage::statefulgroup {

// Adds or removes the finalizer as spec.terminationOrder and spec.naming require.
std::optional<controlloop::ReconcileResult> syncFinalizer(const GroupContext& context);

// The group is being deleted: removes the finalizer once no pod is left. `may_release` says that
// no Service is pinned, and that all claims have the owner references that whenDeleted asks for.
std::optional<controlloop::ReconcileResult> finalizeGroup(const GroupContext& context,
                                                          bool may_release, ResultBuilder& result);

bool hasFinalizer(const kubeapi::StatefulGroup& group);

}  // namespace stowage::statefulgroup
