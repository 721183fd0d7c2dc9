#include <fmt/format.h>

#include <algorithm>

#include "statefulgroup/labels.h"
#include "statefulgroup/reconcile/actions/execute.h"
#include "statefulgroup/reconcile/live_objects.h"

namespace stowage::statefulgroup {

namespace {

using End = ActionResult::End;

// Returns whether it is still the same pod, and no container has been changed or restarted.
bool runsTheSame(const kubeapi::MemberPod& now, const kubeapi::MemberPod& then) {
  const auto same = [](const auto& a, const auto& b) {
    return a.name == b.name && a.id == b.id && a.restarts == b.restarts;
  };
  const auto all = [&](const auto& a, const auto& b) {
    return std::equal(a.begin(), a.end(), b.begin(), b.end(), same);
  };
  return now.meta.uid == then.meta.uid && now.meta.generation == then.meta.generation &&
         all(now.container_statuses, then.container_statuses) &&
         all(now.init_container_statuses, then.init_container_statuses);
}

// After the loss of all its pods, only the claims show that a shard has had members.
ActionResult markClaimAsJoined(const ActionContext& context, Replica replica) {
  if (context.group.spec.claim_templates.empty()) return {};
  const std::string name =
      context.names.claim(context.group.spec.claim_templates.front().name.view(), replica);
  for (const auto& claim : context.observed.claims) {
    if (claim->meta.name != name || !isLabelled(claim->meta, context.group) ||
        claim->meta.annotations.find(kJoinedAnnotation) != nullptr)
      continue;
    const Answer written = context.writes.patch(Resource::kClaims, name, {claim->meta.uid, {}},
                                                annotationPatch(kJoinedAnnotation, "true"));
    if (!isRefused(written)) return resultOf(written);
  }
  return {};
}

}  // namespace

ActionResult execute(const AskMember& action, const std::string& /*reason*/,
                     const ActionContext& context) {
  ActionResult asked = context.hooks.afterStart(action.replica, *action.pod, action.verb);
  if (!asked.done()) return asked;
  const std::string name = action.pod->meta.name.str();
  const bool join = action.verb == HookVerb::kJoin;
  // A successful `join` applies to the pod, even if its role or status has changed since. A
  // successful `post-restart` applies only to the containers that were running during the call.
  Preconditions preconditions{action.pod->meta.uid, {}};
  nlohmann::json annotations = {
      {std::string(join ? kJoinedAnnotation : kCaughtUpAnnotation), "true"}};
  if (join) {
    if (action.pod->meta.annotations.find(kJoinedAnnotation) != nullptr)
      annotations[std::string(kJoinedAnnotation)] = runOf(*action.pod);
    if (action.replica.shard >= context.observed.desiredShards()) {
      annotations[std::string(kJoinedAnnotation)] = kJoinedDuringRemoval;
    } else if (action.pod->meta.annotations.find(kShardRemovalAnnotation) != nullptr) {
      annotations[std::string(kShardRemovalAnnotation)] = nullptr;
    }
    annotations[std::string(kLastHookAnnotation)] = nullptr;
    if (ActionResult marked = markClaimAsJoined(context, action.replica); !marked.done())
      return marked;
  } else {
    const auto now = decode<kubeapi::MemberPod>(context.writes.get(Resource::kPods, name));
    if (now == nullptr || !runsTheSame(*now, *action.pod))
      return {End::kStale, fmt::format("pod {} has changed", name)};
    preconditions = preconditionsOf(now->meta);
    annotations[std::string(kCaughtUpRunAnnotation)] = runOf(*now);
    if (now->meta.annotations.find(kProblemAnnotation) != nullptr)
      annotations[std::string(kProblemAnnotation)] = nullptr;
    if (!asked.error.empty()) annotations[std::string(kCaughtUpAnnotation)] = kCaughtUpUnconfirmed;
  }
  ActionResult result = resultOf(
      context.writes.patch(Resource::kPods, name, preconditions,
                           nlohmann::json{{"metadata", {{"annotations", annotations}}}}.dump()));
  if (result.done() && join)
    context.normalEvent("MemberJoined", "Joining", name, name + " has joined its shard");
  return result;
}

}  // namespace stowage::statefulgroup
