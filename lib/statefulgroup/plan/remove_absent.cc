// Rules for surplus members that lost their pods before they left the consensus, for example in a
// drain or during hibernation. The consensus counts them until another member's agent removes them.
#include <algorithm>
#include <utility>
#include <vector>

#include "statefulgroup/plan/plan_draft.h"
#include "statefulgroup/plan/scale_in.h"

namespace stowage::statefulgroup {

namespace {

// The rule replace-volumes handles members that leave and rejoin to get a new volume.
bool isBeingReplaced(const Member& member, const kubeapi::group::Spec& spec) {
  return member.wanted && replacesVolumes(spec) &&
         std::any_of(member.claims.begin(), member.claims.end(),
                     [](const ObservedClaim& claim) { return claim.givenUp(); });
}

LeaveInAbsence leaveInAbsence(const Member& member, WallTime now) {
  LeaveInAbsence step{member.replica, {}, {}};
  for (const ObservedClaim& claim : member.claims) {
    if (!claim.claim) continue;
    if (step.operation.id.empty()) step.operation.id = claim.leaving();
    step.claims.push_back(claim.claim);
  }
  if (step.operation.id.empty())
    step.operation = newOperation(step.claims.front()->meta.uid, OperationKind::kScaleIn, {}, now);
  step.operation.kind = OperationKind::kScaleIn;
  step.operation.start = begunAt(step.operation.id).value_or(now);
  return step;
}

// `late` selects the members whose removal has exceeded membership.timeoutSeconds, or else the
// others.
Outcome removeOne(PlanDraft& draft, bool late) {
  if (draft.shard.availableVoters() == 0) return Outcome::kNothing;
  const base::Duration timeout = membershipTimeoutOf(draft.spec);
  std::vector<LeaveInAbsence> steps;
  for (const Member& member : draft.shard.members) {
    if (member.membership != Membership::kDeparted || isBeingReplaced(member, draft.spec)) continue;
    LeaveInAbsence step = leaveInAbsence(member, draft.context.now);
    if (late == (draft.context.now - step.operation.start >= timeout))
      steps.push_back(std::move(step));
  }
  if (steps.empty()) return Outcome::kNothing;
  // Overdue members take turns, so that one that cannot be removed does not block the others.
  const auto turn = static_cast<std::size_t>(draft.context.now.time_since_epoch() / timeout);
  draft.act(std::move(late ? steps[turn % steps.size()] : steps.back()),
            "it disappeared without leaving its shard's membership", ShardWork::kScalingIn);
  return Outcome::kActs;
}

}  // namespace

Outcome removeAbsentMembers(PlanDraft& draft) { return removeOne(draft, false); }
Outcome removeAbsentMembersLate(PlanDraft& draft) { return removeOne(draft, true); }

}  // namespace stowage::statefulgroup
