#include "statefulgroup/reconcile/steering/hold.h"

#include <fmt/format.h>

#include <algorithm>

#include "statefulgroup/json_value.h"
#include "statefulgroup/plan/steering.h"
#include "statefulgroup/reconcile/live_objects.h"

namespace stowage::statefulgroup {

namespace {

constexpr base::Duration kHoldCheckPeriod = std::chrono::minutes(1);
constexpr base::Duration kMissingHoldCheckPeriod = std::chrono::seconds(5);
constexpr base::Duration kPatienceWithBudgets = std::chrono::minutes(1);
// One such deletion is more likely a person's.
constexpr std::size_t kDeletionsOfBypass = 2;

bool labelMember(const GroupContext& context, const kubeapi::MemberPod& pod, Replica replica,
                 bool holds, ResultBuilder& result) {
  if (isLabelled(pod.meta, context.group) && hasHoldLabel(pod) == holds) return false;
  Json labels = identityLabels(context.group, replica);
  labels[std::string(kSteeredByLabel)] = holds ? Json(context.group.meta.name.view()) : Json();
  const std::string name = pod.meta.name.str();
  const Answer answer = context.writes.patch(Resource::kPods, name, {pod.meta.uid, {}},
                                             toText({{"metadata", {{"labels", labels}}}}));
  if (!answer.ok()) result.fail(answer, "labelling pod " + name);
  return answer.ok();
}

// A new pod causes no event until it is labelled, and does not always change the StatefulSet's
// status. So the operator asks for it, less and less often.
base::Duration untilNextLookUp(const GroupContext& context, const std::string& pod) {
  base::Duration absent{};
  for (const auto& known : context.group.status.unhealthy_replicas) {
    if (known.pod.view() == pod && known.pod_gone_since > WallTime())
      absent = context.now - std::min(*known.pod_gone_since, context.now);
  }
  return std::clamp<base::Duration>(absent / 4, std::chrono::seconds(2), std::chrono::seconds(30));
}

// The policy also refuses the operator's dry runs, so that it can be tested without a risk.
void tryHold(const GroupContext& context, ResultBuilder& result) {
  HoldMemory& hold = context.memory.hold;
  const auto held = std::ranges::find_if(context.observed.pods, [](const auto& pod) {
    return hasHoldLabel(*pod) && !pod->meta.deletion_time && !kubeapi::isTerminal(*pod);
  });
  if (held == context.observed.pods.end()) return;
  if (hold.next_check <= context.now) {
    const Answer answer = context.ports.api.tryRemove(
        {Resource::kPods, context.writes.ns(), (*held)->meta.name.str()});
    const bool is_refused = answer.message.find(kSteeredByLabel) != std::string::npos;
    if (answer.ok() || is_refused) hold.is_missing = !is_refused;
    hold.next_check = context.now + (is_refused ? kHoldCheckPeriod : kMissingHoldCheckPeriod);
  }
  result.requeueAfter(hold.next_check - context.now);
}

// The controller deletes ready, outdated pods. An eviction would have left a condition on the pod,
// and the operator a record.
bool isBypassed(const GroupContext& context) {
  const Symbol& update = context.observed.statefulset->update_revision;
  std::set<Symbol>& deleted = context.memory.rollout.deleted_by_others;
  for (const auto& pod : context.observed.pods) {
    if (hasHoldLabel(*pod) && pod->meta.deletion_time && kubeapi::isReady(*pod) &&
        valueAt(pod->meta.labels, kRevisionLabel) != update &&
        pod->meta.annotations.find(kOperationAnnotation) == nullptr &&
        kubeapi::findCondition(pod->conditions, "DisruptionTarget") == nullptr)
      deleted.insert(pod->meta.uid);
  }
  return deleted.size() >= kDeletionsOfBypass;
}

std::string releasePatch(const kubeapi::MemberPod& pod) {
  Json metadata;
  for (const std::string_view key :
       {kGroupLabel, kGroupUidLabel, kShardLabel, kOrdinalLabel, kSteeredByLabel})
    metadata["labels"][std::string(key)] = nullptr;
  if (pod.meta.annotations.find(kTermAnnotation) != nullptr)
    metadata["labels"][std::string(kRoleLabel)] = nullptr;
  for (const std::string_view key :
       {kTermAnnotation, kOperationAnnotation, kReplaceAnnotation, kCaughtUpAnnotation,
        kCaughtUpRunAnnotation, kSwitchoverAnnotation, kSwitchoverToAnnotation, kProblemAnnotation,
        kRequestAnnotation})
    metadata["annotations"][std::string(key)] = nullptr;
  metadata["uid"] = pod.meta.uid.view();
  return toText({{"metadata", std::move(metadata)}});
}

}  // namespace

bool hasHoldLabel(const kubeapi::MemberPod& pod) {
  return pod.meta.labels.find(kSteeredByLabel) != nullptr;
}

bool syncMemberLabels(const GroupContext& context, ResultBuilder& result) {
  // The pods of a StatefulSet that its chart recreates stay held meanwhile.
  if (context.observed.statefulset == nullptr) return false;
  const bool holds = context.observed.steering.holds;
  const std::vector<int> wanted = wantedOrdinals(context.group.spec, 0);
  std::set<int> absent(wanted.begin(), wanted.end());
  bool has_changed = false;
  for (const auto& pod : context.observed.pods) {
    if (!isPodOfStatefulSet(pod->meta, context.group)) continue;
    const Replica replica = *context.names.replicaOf(pod->meta.name.view());
    const bool is_wanted = absent.erase(replica.ordinal) > 0;
    has_changed |= labelMember(context, *pod, replica, holds && is_wanted, result);
  }
  for (const int ordinal : absent) {
    const std::string name = context.names.pod({0, ordinal});
    const Answer answer = context.writes.get(Resource::kPods, name);
    if (readFailed(answer)) result.fail(answer, "reading pod " + name);
    if (const auto pod = decode<kubeapi::MemberPod>(answer);
        pod != nullptr && isPodOfStatefulSet(pod->meta, context.group))
      has_changed |= labelMember(context, *pod, {0, ordinal}, holds, result);
    result.requeueAfter(untilNextLookUp(context, name));
  }
  return has_changed;
}

void checkBudgets(const GroupContext& context, Steering& steering, ResultBuilder& result) {
  std::optional<WallTime>& since = context.memory.hold.budget_fault_since;
  if (steering.budget_fault.empty()) return since.reset();
  if (!since) since = context.now;
  if (const WallTime due = *since + kPatienceWithBudgets; due > context.now)
    return result.requeueAfter(due - context.now);
  steering = cannotSpareMember(steering.budget_fault);
}

void checkHold(const GroupContext& context, Steering& steering, ResultBuilder& result) {
  if (!steering.updates) context.memory.rollout.deleted_by_others.clear();
  if (!steering.updates || context.observed.statefulset->strategy == "OnDelete") return;
  tryHold(context, result);
  if (context.memory.hold.is_missing) {
    steering.updates = false;
    steering.fail("HoldMissing",
                  "the StatefulSet updates its pods by itself, because no admission policy holds "
                  "them; upgrade or reinstall Stowage's chart, which has the policy");
  } else if (isBypassed(context)) {
    giveUpBypassedHold(context.observed, steering);
    result.requeueAfter(kRequeueSoon);
  }
}

bool releaseMember(const GroupContext& context, const kubeapi::MemberPod& pod,
                   ResultBuilder& result) {
  const std::string name = pod.meta.name.str();
  const Answer answer =
      context.writes.giveAway(Resource::kPods, name, {pod.meta.uid, {}}, releasePatch(pod));
  if (readFailed(answer)) result.fail(answer, "releasing pod " + name);
  return !readFailed(answer);
}

Answer releaseAbandonedPods(ObjectApi& api, const ObjectName& group,
                            const std::vector<kubeapi::MemberPodPtr>& pods) {
  for (const auto& pod : pods) {
    if (!hasHoldLabel(*pod)) continue;
    if (Answer live = api.get(group); live.code != base::Code::kNotFound) return live;
    Answer answer =
        api.patch({Resource::kPods, group.ns, pod->meta.name.str()}, {}, releasePatch(*pod));
    if (readFailed(answer)) return answer;
  }
  return {};
}

}  // namespace stowage::statefulgroup
