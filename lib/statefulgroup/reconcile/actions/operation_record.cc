#include "statefulgroup/reconcile/actions/operation_record.h"

#include <utility>

#include "statefulgroup/json_value.h"
#include "statefulgroup/labels.h"
#include "statefulgroup/plan/disruption.h"
#include "statefulgroup/plan/move_members.h"
#include "statefulgroup/plan/ownership.h"
#include "statefulgroup/reconcile/live_objects.h"
#include "statefulgroup/reconcile/member_inputs.h"
#include "statefulgroup/render/in_place.h"

namespace stowage::statefulgroup {

namespace {

bool wouldBePlannedAlike(const kubeapi::MemberPod& now, const kubeapi::MemberPod& then,
                         const Operation& operation) {
  const auto label = [&](std::string_view key) {
    return valueAt(now.meta.labels, key) == valueAt(then.meta.labels, key);
  };
  const auto annotation = [&](std::string_view key) {
    return valueAt(now.meta.annotations, key) == valueAt(then.meta.annotations, key);
  };
  const auto record = decodeOperation(valueAt(now.meta.annotations, kOperationAnnotation).view());
  return now.meta.uid == then.meta.uid && now.meta.generation == then.meta.generation &&
         !now.meta.deletion_time && ownerText(now.meta) == ownerText(then.meta) &&
         kubeapi::isReady(now) == kubeapi::isReady(then) && runOf(now) == runOf(then) &&
         label(kRoleLabel) && label(kRevisionLabel) && annotation(kTermAnnotation) &&
         annotation(kReplaceAnnotation) && moveRequestedAt(now) == moveRequestedAt(then) &&
         (record ? record->id == operation.id : annotation(kOperationAnnotation));
}

// Notes that the pod has changed during the hooks. Returns true the first time in this operation.
bool isFirstChange(const GroupContext& context, const kubeapi::MemberPod& pod,
                   const Operation& operation) {
  MemberCalls& calls = context.memory.hooks.members[*context.names.replicaOf(pod.meta.name.view())];
  return std::exchange(calls.changed_during, operation.id) != operation.id;
}

}  // namespace

ActionResult checkUnchanged(const ActionContext& context, const kubeapi::MemberPod& pod,
                            const Operation& operation, Preconditions& preconditions) {
  const Answer answer = context.writes.get(Resource::kPods, pod.meta.name.str());
  if (!answer.ok()) return resultOf(answer);
  const auto live = decode<kubeapi::MemberPod>(answer);
  if (live != nullptr && live->meta.resource_version == preconditions.resource_version) return {};
  if (live == nullptr || isFirstChange(context, pod, operation) ||
      !wouldBePlannedAlike(*live, pod, operation))
    return {ActionResult::End::kStale, "pod " + pod.meta.name.str() + " has changed"};
  preconditions.resource_version = live->meta.resource_version;
  return {};
}

// An admission policy judges the whole pod, which may be older than the policy. If it refuses the
// record alone, the record is written together with the labels and annotations of the next
// revision.
Answer recordOperation(const ActionContext& context, const kubeapi::MemberPod& pod,
                       const Operation& operation, Preconditions& preconditions) {
  const std::string record = encodeOperation(operation);
  if (valueAt(pod.meta.annotations, kOperationAnnotation).view() == record) return {};
  const std::string name = pod.meta.name.str();
  const std::string patch = annotationPatch(kOperationAnnotation, record);
  Answer answer = context.writes.patch(Resource::kPods, name, preconditions, patch);
  const Symbol* label = pod.meta.labels.find(kRevisionLabel);
  const Revision* from = label == nullptr ? nullptr : context.history.find(label->view());
  const Revision* to = context.history.find(operation.revision.view());
  const auto replica = context.names.replicaOf(name);
  if (isRefused(answer) && from != nullptr && to != nullptr && from != to && replica) {
    Json with_metadata = Json::parse(newMetadataPatch(
        inputsOf(context.observed, context.names, *from, *replica, slotOf(pod)), *to));
    with_metadata.merge_patch(Json::parse(patch));
    answer = context.writes.patch(Resource::kPods, name, preconditions, with_metadata.dump());
  }
  if (!answer.ok()) return answer;
  if (const auto identity = identityOf(answer.body))
    preconditions.resource_version = identity->resource_version;
  return answer;
}

bool hasHooksBefore(const kubeapi::group::Spec& spec, bool permanent) {
  using kubeapi::group::GateMode;
  using kubeapi::group::HookMode;
  return spec.switchover.mode != HookMode::kNone || spec.health_gates.mode != GateMode::kNone ||
         (permanent && spec.membership.mode != HookMode::kNone);
}

ActionResult askAgentsBefore(const ActionContext& context, Replica replica,
                             const kubeapi::MemberPod& pod, const Operation& operation) {
  ActionResult ready = context.hooks.beforeDisruption({replica, pod, operation});
  if (ready.end == ActionResult::End::kDenied)
    context.ports.metrics.denied(OperatorMetrics::Guard::kHook);
  return ready;
}

}  // namespace stowage::statefulgroup
