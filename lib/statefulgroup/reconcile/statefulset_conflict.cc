#include "statefulgroup/reconcile/statefulset_conflict.h"

#include <fmt/format.h>

#include <utility>

#include "kubeapi/workloads.h"
#include "statefulgroup/plan/ownership.h"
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
  const auto statefulset = decode<kubeapi::StatefulSet>(answer);
  const bool competes = statefulset != nullptr && !statefulset->meta.deletion_time;
  if (std::exchange(context.memory.has_statefulset, competes) != competes)
    result.requeueAfter(kRequeueSoon);
  if (!competes) return {};
  return fmt::format(
      "StatefulSet {0} competes for the group's pods and claims; remove it from the Helm release "
      "or manifests that create it, and run: kubectl delete statefulset {0} -n {1} "
      "--cascade=orphan",
      group.meta.name.view(), group.meta.ns.view());
}

std::optional<controlloop::ReconcileResult> releaseToStatefulSet(const GroupContext& context,
                                                                 ResultBuilder& result) {
  if (context.names.sharded() || context.observed.pods.empty()) return std::nullopt;
  const std::string name = context.group.meta.name.str();
  const Answer answer = context.writes.get(Resource::kStatefulSets, name);
  // A role that does not allow this read must not keep the group from ever being deleted.
  if (readFailed(answer) && answer.code != base::Code::kForbidden) {
    result.fail(answer, "reading StatefulSet " + name);
    return result.requeueSoon();
  }
  const auto statefulset = decode<kubeapi::StatefulSet>(answer);
  if (statefulset == nullptr || statefulset->meta.deletion_time) return std::nullopt;
  bool releases = false;
  for (const auto& pod : context.observed.pods) {
    const std::string member = pod->meta.name.str();
    if (!isOwnedBy(pod->meta, context.group) || pod->meta.deletion_time ||
        !context.names.replicaOf(member) ||
        !kubeapi::matches(statefulset->selector, pod->meta.labels))
      continue;
    releases = true;
    // With these labels, the pod would count as an orphan of the group, and be stopped.
    const nlohmann::json patch = {
        {"metadata",
         {{"ownerReferences", nullptr},
          {"labels", {{kGroupLabel, nullptr}, {kGroupUidLabel, nullptr}}}}}};
    const Answer released =
        context.writes.giveAway(Resource::kPods, member, preconditionsOf(pod->meta), patch.dump());
    if (released.ok()) {
      context.normalEvent("SuccessfulRelease", "Releasing", member,
                          fmt::format("released pod {} to StatefulSet {}", member, name));
    } else {
      result.fail(released, "releasing pod " + member);
    }
  }
  return releases ? std::optional(result.requeueSoon()) : std::nullopt;
}

}  // namespace stowage::statefulgroup
