// The actions that change one label or annotation of a running pod.
#include "statefulgroup/json_value.h"
#include "statefulgroup/labels.h"
#include "statefulgroup/reconcile/actions/execute.h"
#include "statefulgroup/reconcile/live_objects.h"

namespace stowage::statefulgroup {

namespace {

ActionResult patchMetadata(const ActionContext& context, const kubeapi::MemberPod& pod,
                           const Json& metadata) {
  return resultOf(context.writes.patch(Resource::kPods, pod.meta.name.str(),
                                       preconditionsOf(pod.meta),
                                       Json{{"metadata", metadata}}.dump()));
}

}  // namespace

ActionResult execute(const ClearOperation& action, const std::string& /*reason*/,
                     const ActionContext& context) {
  return patchMetadata(context, *action.pod,
                       {{"annotations", {{std::string(kOperationAnnotation), nullptr}}}});
}

ActionResult execute(const SetSlot& action, const std::string& /*reason*/,
                     const ActionContext& context) {
  return patchMetadata(context, *action.pod,
                       {{"labels", {{std::string(kSlotLabel), std::to_string(action.slot)}}}});
}

ActionResult execute(const SetCounts& action, const std::string& /*reason*/,
                     const ActionContext& context) {
  const kubeapi::group::Spec& spec = context.group.spec;
  const Json counts = {{std::string(kShardsAnnotation), std::to_string(spec.shards)},
                       {std::string(kReplicasAnnotation), std::to_string(spec.replicas)}};
  return patchMetadata(context, *action.pod, {{"annotations", counts}});
}

ActionResult execute(const SetRole& action, const std::string& /*reason*/,
                     const ActionContext& context) {
  const std::string role = action.role.role.str();
  Json metadata = {{"labels", {{std::string(kRoleLabel), nullptr}}}};
  if (!role.empty()) metadata["labels"][std::string(kRoleLabel)] = role;
  metadata["annotations"] = {{std::string(kTermAnnotation), std::to_string(action.role.term)}};
  if (action.effect == SetRole::Effect::kNone) return patchMetadata(context, *action.pod, metadata);
  // Clients wait for this write, and pods change often while their roles do.
  return resultOf(context.writes.patch(Resource::kPods, action.pod->meta.name.str(),
                                       {action.pod->meta.uid, {}},
                                       Json{{"metadata", metadata}}.dump()));
}

ActionResult execute(const SetCaughtUpRun& action, const std::string& /*reason*/,
                     const ActionContext& context) {
  return patchMetadata(
      context, *action.pod,
      {{"annotations", {{std::string(kCaughtUpRunAnnotation), runOf(*action.pod)}}}});
}

}  // namespace stowage::statefulgroup
