// Rules that remove the members that the spec no longer wants, and delete their claims.
#include "statefulgroup/plan/scale_in.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "statefulgroup/labels.h"
#include "statefulgroup/plan/disruption.h"
#include "statefulgroup/plan/voluntary.h"
#include "statefulgroup/quorum.h"

namespace stowage::statefulgroup {

using kubeapi::group::Retention;

namespace {

// How long a member may take to be created before others are removed to free capacity for it.
constexpr base::Duration kCapacityAfter = std::chrono::minutes(1);

// The next member to be removed. An unavailable one goes first: the shard loses nothing, and a
// budget may wait for it. Then one that is leaving already, then one that offlineReplicas names,
// then the highest ordinal.
const Member* nextToLeave(const PlanDraft& draft) {
  const auto rank = [&](const Member& member) {
    return std::tuple(member.available(), !hasBegunToLeave(member, draft.spec),
                      !isOffline(draft.spec, member.replica), -member.replica.ordinal);
  };
  const Member* next = nullptr;
  for (const Member& member : draft.shard.members) {
    if (!hasUndeletedPod(member) || (member.wanted && !hasBegunToLeave(member, draft.spec)))
      continue;
    if (next == nullptr || rank(member) < rank(*next)) next = &member;
  }
  return next;
}

// Marks the claims before any agent is asked, so that no later member gets a removed member's
// volumes even if the operator crashes. Without agents, the mark says that the member has left, in
// case agents are added later. The claims of a removed shard are not marked, because the shard may
// return with its data.
void quarantine(PlanDraft& draft, const Member& member, const Operation& operation) {
  if (!draft.shard.wanted) return;
  const std::string mark = asksPeers(draft.spec) ? std::string(kLeavingMark) + operation.id
                                                 : draft.context.group.meta.uid.str();
  for (const ObservedClaim& claim : member.claims) {
    if (claim.claim && !claim.quarantined() && !claim.terminating())
      draft.act(QuarantineClaim{member.replica, claim.claim, mark}, "its member leaves",
                draft.plan.work);
  }
}

// Returns whether the member must stay because the removal of an absent member is stuck. This
// removal could get stuck too, and the shard could then spare no member for an update that fixes
// its agents.
bool isLastSpare(const PlanDraft& draft, const Member& member) {
  if (draft.spec.consensus.type != kubeapi::group::ConsensusType::kQuorum || !member.available() ||
      hasBegunToLeave(member, draft.spec))
    return false;
  const bool stuck = draft.any([&](const Member& other) {
    const auto since = other.hasPod() ? std::nullopt : leavesSince(other, draft.spec);
    return since && draft.context.now - *since >= membershipTimeoutOf(draft.spec);
  });
  return stuck && availableWithout(draft.shard, member) - 1 <
                      requiredVoters(draft.spec, draft.shard.knownVoters() - 1);
}

// Most members are created at once. When one is not, a quota may be used up.
bool cannotBeCreated(PlanDraft& draft, const Member& member) {
  if (member.phase != MemberPhase::kAbsent) return false;
  const auto away = draft.unavailableFor(member);
  if (away >= kCapacityAfter) return true;
  draft.requeueAfter(kCapacityAfter - away);
  return false;
}

}  // namespace

base::Duration membershipTimeoutOf(const kubeapi::group::Spec& spec) {
  return std::chrono::seconds(std::max(spec.membership.timeout_seconds, 1));
}

std::optional<WallTime> leavesSince(const Member& member, const kubeapi::group::Spec& spec) {
  if (hasUndeletedPod(member))
    return hasBegunToLeave(member, spec) ? std::optional(member.operation->start) : std::nullopt;
  if (member.membership != Membership::kDeparted) return std::nullopt;
  for (const ObservedClaim& claim : member.claims) {
    if (const std::string id = claim.leaving(); !id.empty()) return begunAt(id);
  }
  return std::nullopt;
}

bool awaitsLeave(PlanDraft& draft, const Member& member) {
  const auto& until = member.agent.leave_runs_until;
  if (until) draft.requeueAfter(*until - draft.context.now);
  return until.has_value();
}

Outcome scaleIn(PlanDraft& draft) {
  const Member* member = nextToLeave(draft);
  if (member == nullptr || isLastSpare(draft, *member)) return Outcome::kNothing;
  draft.plan.work = ShardWork::kScalingIn;
  if (!draft.context.disruption_obstacle.empty()) {
    draft.waitFor(draft.context.disruption_obstacle);
    return Outcome::kWaits;
  }
  if (postponeOthers(draft, *member)) return Outcome::kActs;
  if (draft.shard.wanted && !mayLeave(draft.shard, *member, draft.spec)) {
    draft.waitFor(fmt::format("{} cannot leave: {} of {} voters are available",
                              draft.podOf(*member), draft.shard.availableVoters(),
                              draft.shard.existingVoters()));
    return Outcome::kWaits;
  }
  const Operation operation = operationOn(*member, OperationKind::kScaleIn, {}, draft.context.now);
  quarantine(draft, *member, operation);
  draft.act(RemovePod{member->replica, member->pod, removalOf(draft, *member), true, operation},
            isOffline(draft.spec, member->replica) ? "offlineReplicas names the replica"
                                                   : "the replica is not wanted any more",
            draft.plan.work);
  return Outcome::kActs;
}

Outcome scaleInForCapacity(PlanDraft& draft) {
  const bool repairs = draft.isDone(Job::kReplace) || draft.isDone(Job::kCreate);
  bool waits = false;
  for (const Member& member : draft.shard.members) {
    if (!member.wanted) continue;
    // A pod that was just created may still find a node, so during repairs only a failed creation
    // counts.
    const bool stuck = repairs ? cannotBeCreated(draft, member)
                               : member.phase == MemberPhase::kPending && hasNoNode(member);
    if (!stuck && !(member.available() && member.settled() && !blockingHook(member, draft.spec)))
      return Outcome::kNothing;
    waits = waits || stuck;
  }
  return waits && !draft.any(isTerminating) ? scaleIn(draft) : Outcome::kNothing;
}

// A shard with zero desired members keeps its claims, because they hold the only copy of its data.
Outcome deleteClaims(PlanDraft& draft) {
  if (draft.spec.claim_retention.when_scaled != Retention::kDelete) return Outcome::kNothing;
  if (draft.shard.wanted && !draft.any([](const Member& m) { return m.wanted; }))
    return Outcome::kNothing;
  bool acted = false;
  for (const Member& member : draft.shard.members) {
    if (member.wanted || member.hasPod() || member.membership == Membership::kDeparted ||
        !member.other_owner.empty())
      continue;
    for (const ObservedClaim& claim : member.claims) {
      if (!claim.claim || claim.terminating()) continue;
      draft.act(DropClaim{member.replica, claim.claim}, "its member left", ShardWork::kScalingIn);
      acted = true;
    }
  }
  return acted ? Outcome::kActs : Outcome::kNothing;
}

}  // namespace stowage::statefulgroup
