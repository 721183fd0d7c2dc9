// Rules that keep the labels and annotations of members up to date. They disrupt no member, and
// block no other rule.
#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "statefulgroup/labels.h"
#include "statefulgroup/plan/disruption.h"
#include "statefulgroup/plan/move_members.h"
#include "statefulgroup/plan/plan_draft.h"
#include "statefulgroup/plan/recreation.h"
#include "statefulgroup/plan/roles.h"
#include "statefulgroup/render/claim_renderer.h"
#include "statefulgroup/slots.h"

namespace stowage::statefulgroup {

namespace {

// Returns whether the member's recorded operation still has work to do.
bool isPending(const PlanDraft& draft, const Member& member) {
  const Operation& operation = *member.operation;
  if (hasBegunToLeave(member, draft.spec) || isBeingChanged(member)) return true;
  if (!member.wanted || operation.kind == OperationKind::kScaleIn)
    return !member.wanted && operation.kind == OperationKind::kScaleIn;
  const bool recreated = member.outdated() || member.replacement_asked ||
                         !whyRecreated(member, draft.spec, draft.context.now).empty();
  return recreated && (operation.revision == member.revisions.target ||
                       (member.replacement_asked && operation.revision == member.revisions.pod));
}

// Also schedules a reconcile for the move's deadline, which causes no event.
bool isMoving(PlanDraft& draft, const Member& member) {
  if (!member.operation->move || member.outdated()) return false;
  const auto left = timeLeftToMove(member, draft.context.now);
  if (left) draft.requeueAfter(*left);
  return left.has_value();
}

// The rollout has halted before the containers were changed: the record only raises the budget.
bool isStoppedByHalt(const PlanDraft& draft, const Member& member) {
  return draft.context.halted && member.operation->kind == OperationKind::kInPlace &&
         member.operation->was.empty() && !isBeingChanged(member);
}

// An update whose pod cannot be recreated is cleared, so that it blocks no other shard. A rejected
// in-place change keeps its record, because it would otherwise be tried in place again.
bool isBlocked(const PlanDraft& draft, const Member& member) {
  return member.operation->kind == OperationKind::kUpdate && member.in_place == InPlace::kNo &&
         !recreationObstacle(member, draft.podOf(member), draft.context.group).empty();
}

bool hasAnnotation(const Member& member, std::string_view key, int count) {
  return valueAt(member.pod->meta.annotations, key).view() == std::to_string(count);
}

}  // namespace

// With the slots of removed voters in use, the loss of one failure domain might cost the quorum.
Outcome compactVoterSlots(PlanDraft& draft) {
  std::vector<const Member*> voters;
  std::vector<int> slots;
  for (const Member& member : draft.shard.members) {
    if (!member.wanted || !member.voter || !hasUndeletedPod(member)) continue;
    voters.push_back(&member);
    slots.push_back(slotOf(member));
  }
  for (const SlotMove& move : compactSlots(slots)) {
    const Member& member = *voters[move.voter];
    draft.act(SetSlot{member.replica, member.pod, move.slot}, "voters have left", draft.plan.work);
  }
  return Outcome::kNothing;
}

Outcome clearOperations(PlanDraft& draft) {
  for (const Member& member : draft.shard.members) {
    if (!member.operation || !hasUndeletedPod(member)) continue;
    const bool pending = isPending(draft, member) || isMoving(draft, member);
    if (!pending || isStoppedByHalt(draft, member) || isBlocked(draft, member))
      draft.note(ClearOperation{member.replica, member.pod},
                 "the operation is at its end, or not wanted any more");
  }
  return Outcome::kNothing;
}

// Metadata changes disrupt nothing, so they ignore the update order and the budget. If a patch is
// rejected, that member gets a new pod, and the other patches wait so that only one pod is replaced
// at a time.
Outcome updateMetadata(PlanDraft& draft) {
  const bool refused = draft.any([](const Member& member) {
    return isMetadataOnly(member.in_place) && member.operation &&
           member.operation->kind == OperationKind::kUpdate;
  });
  if (draft.context.halted || refused) return Outcome::kNothing;
  const bool can_wait = !draft.isIdle();
  for (const Member& member : draft.shard.members) {
    if (!isMetadataOnly(member.in_place) || !member.wanted || !hasUndeletedPod(member) ||
        member.operation)
      continue;
    draft.act(ChangePod{member.replica,
                        member.pod,
                        member.revisions.pod,
                        member.revisions.target,
                        {},
                        false,
                        false,
                        can_wait},
              fmt::format("update in place from {} to {}", member.revisions.pod.view(),
                          member.revisions.target.view()),
              ShardWork::kRollingOut);
  }
  return Outcome::kNothing;
}

// Removes the quarantine from a member that is wanted again before any agent was asked to remove
// it.
Outcome keepClaims(PlanDraft& draft) {
  for (const Member& member : draft.shard.members) {
    if (!member.wanted || !hasUndeletedPod(member) || hasBegunToLeave(member, draft.spec)) continue;
    for (const ObservedClaim& claim : member.claims) {
      if (claim.quarantined())
        draft.note(QuarantineClaim{member.replica, claim.claim, {}}, "its member stays");
    }
  }
  return Outcome::kNothing;
}

Outcome setClaimMetadata(PlanDraft& draft) {
  for (const Member& member : draft.shard.members) {
    for (const ObservedClaim& claim : member.claims) {
      if (!member.wanted || !member.hasPod() || !claim.claim || claim.terminating()) continue;
      if (auto patch = claimMetadataPatch(*claimTemplate(draft.spec, claim.claim_template),
                                          claim.claim->meta))
        draft.note(SetClaimMetadata{member.replica, claim.claim, *std::move(patch)},
                   "the template has changed");
    }
  }
  return Outcome::kNothing;
}

Outcome setCounts(PlanDraft& draft) {
  for (const Member& member : draft.shard.members) {
    if (!member.wanted || !hasUndeletedPod(member) || member.phase == MemberPhase::kEnded) continue;
    if (!hasAnnotation(member, kShardsAnnotation, draft.spec.shards) ||
        !hasAnnotation(member, kReplicasAnnotation, draft.spec.replicas))
      draft.note(SetCounts{member.replica, member.pod}, "the group was scaled");
  }
  return Outcome::kNothing;
}

// The role is stored in a label because Services select by it, and because it must survive a
// restart of the operator. The term is written even if it is 0, to show that the operator set the
// label.
Outcome setRoles(PlanDraft& draft) {
  using Effect = SetRole::Effect;
  const bool probes = draft.spec.role_probe.source == kubeapi::group::RoleSource::kHttp;
  for (const Member& member : draft.shard.members) {
    if (member.agent.keeps_label) continue;
    if (!member.agent.role_reported && !member.agent.role.unanswered &&
        !(probes && member.agent.deposed))
      continue;
    SetRole step{member.replica, member.pod, member.agent.role};
    if (member.agent.deposed) step.role.role = {};
    const Symbol labelled = labelledRole(member);
    const Symbol* term = member.pod->meta.annotations.find(kTermAnnotation);
    if (labelled != step.role.role) {
      if (isSingleRole(draft.spec, labelled)) {
        // A pod first loses its old exclusive role, and gains the new one in the next reconcile.
        if (isSingleRole(draft.spec, step.role.role)) step.role.role = {};
        step.effect = Effect::kLoses;
      } else if (isSingleRole(draft.spec, step.role.role)) {
        step.effect = Effect::kGains;
      }
    } else if (!member.agent.role_reported ||
               (term != nullptr && term->view() == std::to_string(member.agent.role.term))) {
      continue;
    }
    if (hasUndeletedPod(member) || step.effect == Effect::kLoses)
      draft.note(std::move(step), "its role has changed");
  }
  return Outcome::kNothing;
}

// This rule runs last, so that a hanging agent delays nothing else. Agents whose answers the shard
// does not wait for are asked too, unless the plan disrupts a pod, which may have to stay unchanged
// until then.
Outcome askAgents(PlanDraft& draft) {
  const bool disrupts = draft.disruptsPod();
  const bool switches_over = draft.any(isSwitchingOver);
  for (const Member& member : draft.shard.members) {
    // A leader that is switching over needs a successor that has caught up, even an outdated one.
    const bool may_succeed =
        switches_over && member.agent.countsAsJoined() && !isSwitchingOver(member);
    const auto verb = disrupts && !may_succeed ? blockingHook(member, draft.spec)
                                               : pendingHook(member, draft.spec);
    if (verb) draft.note(AskMember{member.replica, member.pod, *verb}, "it has started");
    if (member.agent.caught_up && hasUndeletedPod(member) && !disrupts &&
        member.pod->meta.annotations.find(kCaughtUpRunAnnotation) == nullptr)
      draft.note(SetCaughtUpRun{member.replica, member.pod}, "it has caught up before");
  }
  return Outcome::kNothing;
}

}  // namespace stowage::statefulgroup
