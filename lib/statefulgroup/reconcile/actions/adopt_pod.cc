#include "statefulgroup/reconcile/actions/adopt_pod.h"

#include <fmt/format.h>

#include "kubeapi/owners.h"
#include "statefulgroup/json_value.h"
#include "statefulgroup/plan/ownership.h"
#include "statefulgroup/reconcile/actions/execute.h"
#include "statefulgroup/reconcile/claim_adoption.h"
#include "statefulgroup/reconcile/live_objects.h"
#include "statefulgroup/render/owned_meta.h"

namespace stowage::statefulgroup {

namespace {

using End = ActionResult::End;

// Releases the claims that the group wrongly adopted, since another owner's pod uses them.
void releaseClaimsOf(const ActionContext& context, const kubeapi::MemberPod& pod) {
  for (const auto& claim : context.observed.claims) {
    if (isLabelled(claim->meta, context.group) && mounts(pod, claim->meta.name))
      (void)releaseClaim(context.group, context.writes, context.ports.events, claim->meta, pod);
  }
}

}  // namespace

ActionResult adoptExistingPod(const ActionContext& context, const std::string& name,
                              Replica replica) {
  const auto pod = decode<kubeapi::MemberPod>(context.writes.get(Resource::kPods, name));
  if (pod == nullptr) return {End::kStale, "pod " + name + " cannot be read"};
  const bool ours = isOwnedBy(pod->meta, context.group);
  if (kubeapi::controllerOf(pod->meta) != nullptr && !ours) {
    releaseClaimsOf(context, *pod);
    return nameConflict(context, "pod", name, ownerText(pod->meta));
  }
  if (pod->meta.deletion_time) return {End::kDenied, fmt::format("pod {} is terminating", name)};
  if (ours && isLabelled(pod->meta, context.group)) return {End::kStale, {}};
  const bool of_statefulset = pod->meta.labels.find(kPodNameLabel) != nullptr;
  if (!ours &&
      !(of_statefulset && context.group.spec.naming == kubeapi::group::Naming::kStatefulSet))
    return nameConflict(context, "pod", name, {});
  if (const auto live = liveGroup(context); !live) return live.error();
  Json patch = {{"metadata", {{"labels", identityLabels(context.group, replica)}}}};
  if (!ours)
    patch["metadata"]["ownerReferences"] =
        Json::array({ownerReference(context.group.meta, Ownership::kController)});
  ActionResult result = resultOf(
      context.writes.patch(Resource::kPods, name, preconditionsOf(pod->meta), patch.dump()));
  if (result.done())
    context.normalEvent("SuccessfulAdopt", "Adopting", name, fmt::format("adopted pod {}", name));
  return result;
}

ActionResult execute(const AdoptPod& action, const std::string& reason,
                     const ActionContext& context) {
  if (const auto live = liveGroup(context); !live) return live.error();
  // Its labels may name the uid of an earlier group. PodDisruptionBudgets and Services select by
  // it.
  const Json patch = {{"metadata",
                       {{"labels", identityLabels(context.group, action.replica)},
                        {"ownerReferences", Json::array({ownerReference(
                                                context.group.meta, Ownership::kController)})}}}};
  const std::string name = action.pod->meta.name.str();
  ActionResult result = resultOf(
      context.writes.patch(Resource::kPods, name, preconditionsOf(action.pod->meta), patch.dump()));
  if (result.done())
    context.normalEvent("SuccessfulAdopt", "Adopting", name,
                        fmt::format("adopted pod {}: {}", name, reason));
  return result;
}

}  // namespace stowage::statefulgroup
