#include "statefulgroup/reconcile/finalizer.h"

#include <algorithm>
#include <vector>

#include "statefulgroup/json_value.h"
#include "statefulgroup/labels.h"
#include "statefulgroup/plan/ownership.h"
#include "statefulgroup/reconcile/live_objects.h"

namespace stowage::statefulgroup {

using controlloop::ReconcileResult;
using kubeapi::group::TerminationOrder;

namespace {

bool hasNamed(const std::vector<Symbol>& finalizers, std::string_view name) {
  return std::any_of(finalizers.begin(), finalizers.end(),
                     [&](const Symbol& one) { return one.view() == name; });
}

// Returns nullopt on success.
std::optional<ReconcileResult> writeFinalizers(const GroupContext& context,
                                               const std::vector<Symbol>& finalizers,
                                               const std::string& what) {
  Json list = Json::array();
  for (const Symbol& one : finalizers) list.push_back(one.str());
  const Answer answer = context.writes.patch(
      Resource::kGroups, context.group.meta.name.str(), preconditionsOf(context.group.meta),
      Json{{"metadata", {{"finalizers", std::move(list)}}}}.dump());
  if (answer.ok()) return std::nullopt;
  if (answer.code == base::Code::kNotFound) return ReconcileResult{};
  if (answer.code == base::Code::kConflict)
    return ReconcileResult{ReconcileResult::Kind::kRequeueAfter, kRequeueSoon, {}};
  return ReconcileResult{ReconcileResult::Kind::kError, {}, what + ": " + answer.message};
}

}  // namespace

bool hasFinalizer(const kubeapi::StatefulGroup& group) {
  return hasNamed(group.meta.finalizers, kFinalizer);
}

std::optional<ReconcileResult> syncFinalizer(const GroupContext& context) {
  // The pods of a migrated group may have to go back to a StatefulSet (statefulset_conflict.h).
  const bool wanted = context.group.spec.termination_order == TerminationOrder::kRoleAware ||
                      !context.names.sharded();
  if (hasFinalizer(context.group) == wanted) return std::nullopt;
  std::vector<Symbol> finalizers = context.group.meta.finalizers;
  if (wanted) {
    finalizers.emplace_back(kFinalizer);
  } else {
    std::erase(finalizers, Symbol(kFinalizer));
  }
  if (auto end = writeFinalizers(context, finalizers, "setting the group's finalizer")) return end;
  // The next reconcile works on the group as it is now.
  return ReconcileResult{ReconcileResult::Kind::kRequeueAfter, kRequeueSoon, {}};
}

std::optional<ReconcileResult> finalizeGroup(const GroupContext& context, bool may_release,
                                             ResultBuilder& result) {
  if (!hasFinalizer(context.group)) return ReconcileResult{};
  // kubectl delete --cascade=orphan: the pods stay, without an owner.
  const bool orphaning = hasNamed(context.group.meta.finalizers, "orphan");
  const auto& pods = context.observed.pods;
  const bool pods_left = std::any_of(pods.begin(), pods.end(), [&](const auto& pod) {
    // Copies of members that a user made are left to the garbage collector.
    return isOwnedBy(pod->meta, context.group) && context.names.replicaOf(pod->meta.name.view());
  });
  if (pods_left && !orphaning) return std::nullopt;
  if (!may_release) return result.requeueSoon();
  std::vector<Symbol> others = context.group.meta.finalizers;
  std::erase(others, Symbol(kFinalizer));
  if (auto end = writeFinalizers(context, others, "releasing the group")) return end;
  return ReconcileResult{};
}

}  // namespace stowage::statefulgroup
