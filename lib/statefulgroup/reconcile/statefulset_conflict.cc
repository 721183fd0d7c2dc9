#include "statefulgroup/reconcile/statefulset_conflict.h"

#include <fmt/format.h>

#include "statefulgroup/json_value.h"
#include "statefulgroup/reconcile/live_objects.h"

namespace stowage::statefulgroup {

std::string findStatefulSetConflict(const GroupContext& context, ResultBuilder& result) {
  // Few groups need this check, so they poll instead of the operator watching all StatefulSets.
  constexpr base::Duration kPeriod = std::chrono::seconds(30);
  const kubeapi::StatefulGroup& group = context.group;
  // A group that has adopted nothing yet reports the conflict for each pod instead.
  const bool has_adopted = !context.observed.pods.empty() || !group.status.served_revisions.empty();
  if (context.names.sharded() || group.meta.deletion_time || !has_adopted) return {};
  // A hibernated group has no pods to compete for, and should cause no regular requests.
  if (group.spec.run_policy == kubeapi::group::RunPolicy::kHibernated) return {};
  result.requeueAfter(kPeriod);
  const Answer answer = context.writes.get(Resource::kStatefulSets, group.meta.name.str());
  if (readFailed(answer)) {
    const kubeapi::Condition* before = kubeapi::findCondition(group.status.conditions, "Degraded");
    return before != nullptr && before->reason == "StatefulSetConflict" ? before->message : "";
  }
  const auto object = answer.ok() ? parseJson(answer.body) : std::nullopt;
  const Json* metadata = object ? memberOf(*object, "metadata") : nullptr;
  if (metadata == nullptr || !textOf(*metadata, "deletionTimestamp").empty()) return {};
  return fmt::format(
      "StatefulSet {0} competes for the group's pods and claims; remove it from the Helm release "
      "or manifests that create it, and run: kubectl delete statefulset {0} -n {1} "
      "--cascade=orphan",
      group.meta.name.view(), group.meta.ns.view());
}

}  // namespace stowage::statefulgroup
