// Rules that replace or update available members, one at a time. They disrupt a member only while
// enough other voters of its shard are available (maySpare()).
//
// updateMembers() takes the first outdated member of inUpdateOrder() (disruption.h). It updates no
// member with strategy OnDelete, and none below a partition (targetOf() in desired.h). Earlier
// rules update pods that are pending or not ready (replace_unready.cc). If a member loses its pod
// before its turn, revisionOfNextPod() (recreate_revision.h) gives the revision of its next pod.
//
// If an update waits, `kubectl stowage status` shows the reason and the rule that gave it
// (ShardPlan::waits_for and ::rule). Either an earlier rule of rules.cc acts or waits, usually
// wait-for-members. Or updateMembers() waits because of updateObstacle() or isRecreationBlocked().
#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "statefulgroup/plan/disruption.h"
#include "statefulgroup/plan/plan_draft.h"
#include "statefulgroup/plan/recreation.h"
#include "statefulgroup/plan/scale_in.h"
#include "statefulgroup/plan/voluntary.h"

namespace stowage::statefulgroup {

using kubeapi::group::HookMode;
using kubeapi::group::PodUpdatePolicy;
using kubeapi::group::UpdateType;

namespace {

// How the member gets to its revision. When the API server has refused a change in place, the
// record on the pod says that it needs a new pod.
InPlace updateMethodOf(const Member& member) {
  const bool recreates =
      !member.outdated() || (member.operation && member.operation->kind == OperationKind::kUpdate &&
                             member.operation->revision == member.revisions.target);
  return recreates ? InPlace::kNo : member.in_place;
}

// Returns why the shard cannot spare the member temporarily, or an empty string.
std::string spareObstacle(const PlanDraft& draft, const Member& member) {
  if (maySpare(draft.shard, member, draft.spec)) return {};
  const std::string prefix = draft.podOf(member) + " cannot be spared: ";
  if (const Member* other = voterToWaitFor(draft.shard, member, draft.spec))
    return prefix + draft.podOf(*other) + " must be available and in sync first";
  if (member.voter && votersFor(draft.shard, draft.spec) == 1)
    return fmt::format(
        "{}it is the only voter; to accept the downtime, set disruption.singleReplica: Allow{}",
        prefix, draft.spec.consensus.min_healthy ? " and remove consensus.minHealthy" : "");
  return fmt::format("{}{} voters must stay available", prefix,
                     minAvailableVoters(draft.shard, draft.spec));
}

// Returns what prevents the member's update, if anything. group_plan.cc computes these reasons:
//   disruption_obstacle  the shard's PodDisruptionBudget is not in force yet, or has a conflict
//   update_obstacle      the rollout has halted, the new revision cannot be created, or
//                        maxUnavailableShards is reached
//   restart_obstacle     the PodDisruptionBudget counts too few healthy pods for a restart in place
Obstacle updateObstacle(const PlanDraft& draft, const Member& member, InPlace method) {
  const ShardContext& context = draft.context;
  if (method == InPlace::kNo &&
      rollingUpdateOf(draft.spec).pod_update_policy == PodUpdatePolicy::kInPlaceOnly)
    return {
        fmt::format("{} needs a new pod, and podUpdatePolicy is InPlaceOnly", draft.podOf(member))};
  if (method != InPlace::kResize && !context.disruption_obstacle.empty())
    return {context.disruption_obstacle};
  if (!context.update_obstacle.text.empty()) return context.update_obstacle;
  if (method != InPlace::kResize) {
    if (std::string why = spareObstacle(draft, member); !why.empty()) return {std::move(why)};
  }
  const bool recorded = member.operation && member.operation->kind == OperationKind::kInPlace;
  return {method == InPlace::kRestart && recorded ? context.restart_obstacle : std::string()};
}

// The next pod of the member would not get its volumes: the member keeps its pod, and the status
// says what a user can do.
bool isRecreationBlocked(PlanDraft& draft, const Member& member) {
  std::string why = recreationObstacle(member, draft.podOf(member), draft.context.group);
  if (why.empty()) return false;
  draft.waitFor(std::move(why));
  draft.plan.recreation_blocked = true;
  return true;
}

// The removal of a member can hang because of broken agents that the new template fixes. The update
// can also wait for that removal. So after membership.timeoutSeconds the operator alternates
// between them. Each turn is twice as long as the last one, up to eight times that timeout.
// A `leave` that is running always ends first (updateMembers()).
bool isTurnOfUpdate(PlanDraft& draft, const Member& member) {
  constexpr std::int64_t kMaxTurnLength = 8;
  const auto since = leavesSince(member, draft.spec);
  if (!since) return false;
  const base::Duration timeout = membershipTimeoutOf(draft.spec);
  const base::Duration waited = draft.context.now - *since;
  if (waited < timeout) return false;
  std::int64_t begins = 1;
  std::int64_t length = 1;
  bool update = true;
  while (timeout * (begins + length) <= waited) {
    // All turns have the same length from here on.
    const std::int64_t whole = length == kMaxTurnLength ? (waited / timeout - begins) / length : 1;
    begins += whole * length;
    update = update == (whole % 2 == 0);
    length = std::min(length * 2, kMaxTurnLength);
  }
  draft.requeueAfter(timeout * (begins + length) - waited);
  return update;
}

void updateMember(PlanDraft& draft, const Member& member, InPlace method, std::string reason) {
  if (reason.empty())
    reason = fmt::format("update from {} to {}", member.revisions.pod.view(),
                         member.revisions.target.view());
  if (method != InPlace::kNo) {
    draft.act(changeInPlace(member, draft.context.now, true), "in place: " + reason,
              draft.plan.work);
    return;
  }
  const Operation update =
      operationOn(member, OperationKind::kUpdate, member.revisions.target, draft.context.now);
  draft.act(RemovePod{member.replica, member.pod, removalOf(draft, member), true, update}, reason,
            draft.plan.work);
}

}  // namespace

// A member that has not joined may not count in the consensus: the others cannot leave before it is
// fixed. Unavailable members that are to be removed come first.
Outcome updateUnjoinedMembers(PlanDraft& draft) {
  const bool unjoined = draft.any([&](const Member& member) {
    return draft.spec.membership.mode != HookMode::kNone && !member.agent.countsAsJoined() &&
           !hasBegunToLeave(member, draft.spec) && isOutdatedAndUnanswered(member, draft.spec);
  });
  const bool leaving = draft.any([](const Member& member) {
    return hasUndeletedPod(member) && !member.wanted && !member.available();
  });
  return unjoined && !leaving ? updateMembers(draft) : Outcome::kNothing;
}

// If no member can be updated now, this rule does not block the later ones.
Outcome updateBrokenAgents(PlanDraft& draft) {
  const bool broken = draft.any([&](const Member& member) {
    return isOutdatedAndUnanswered(member, draft.spec) || isTurnOfUpdate(draft, member);
  });
  return broken && updateMembers(draft) == Outcome::kActs ? Outcome::kActs : Outcome::kNothing;
}

// Makes the same checks as an update, but ignores a halted rollout and maxUnavailableShards.
Outcome replaceRequestedPods(PlanDraft& draft) {
  for (const Member* one : inUpdateOrder(draft.shard, draft.spec)) {
    const Member& member = *one;
    if (!member.wanted || !member.replacement_asked) continue;
    draft.plan.work = ShardWork::kRollingOut;
    if (isRecreationBlocked(draft, member)) continue;
    if (!draft.context.disruption_obstacle.empty()) {
      draft.waitFor(draft.context.disruption_obstacle);
      return Outcome::kWaits;
    }
    // A member with a pending update counts as unavailable, and the update would wait for this one.
    if (postponeOthers(draft, member)) return Outcome::kActs;
    if (std::string why = spareObstacle(draft, member); !why.empty()) {
      draft.waitFor(std::move(why));
      return Outcome::kWaits;
    }
    // During a halted rollout, the new pod keeps the revision of the old one.
    const Symbol& next = draft.context.halted ? member.revisions.pod : member.revisions.target;
    draft.act(RemovePod{member.replica, member.pod, removalOf(draft, member), true,
                        operationOn(member, OperationKind::kUpdate, next, draft.context.now)},
              "a new pod was asked for", draft.plan.work);
    return Outcome::kActs;
  }
  return Outcome::kNothing;
}

Outcome updateMembers(PlanDraft& draft) {
  if (draft.spec.update_strategy.type == UpdateType::kOnDelete) return Outcome::kNothing;
  // The other members may be receiving the data of one that leaves.
  if (draft.any([&](const Member& member) { return awaitsLeave(draft, member); }))
    return Outcome::kNothing;
  for (const Member* one : inUpdateOrder(draft.shard, draft.spec)) {
    const Member& member = *one;
    if (!member.wanted || hasBegunToLeave(member, draft.spec)) continue;
    std::string reason;
    if (!member.outdated()) reason = whyRecreated(member, draft.spec, draft.context.now);
    if (!member.outdated() && reason.empty()) continue;
    const InPlace method = updateMethodOf(member);
    if (isMetadataOnly(method)) continue;  // update-metadata does that
    draft.plan.work = ShardWork::kRollingOut;
    const bool recreates =
        method == InPlace::kNo &&
        rollingUpdateOf(draft.spec).pod_update_policy != PodUpdatePolicy::kInPlaceOnly;
    if (recreates && isRecreationBlocked(draft, member)) return Outcome::kWaits;
    if (isOutdatedAndUnanswered(member, draft.spec) && postponeOthers(draft, member))
      return Outcome::kActs;
    if (Obstacle obstacle = updateObstacle(draft, member, method); !obstacle.text.empty()) {
      draft.waitFor(std::move(obstacle.text), obstacle.wait);
      return Outcome::kWaits;
    }
    updateMember(draft, member, method, std::move(reason));
    return Outcome::kActs;
  }
  return Outcome::kNothing;
}

}  // namespace stowage::statefulgroup
