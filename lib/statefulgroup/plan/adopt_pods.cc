// Rules that adopt pods without an owner, and create the missing claims of pending pods.
#include <algorithm>

#include "statefulgroup/plan/plan_draft.h"

namespace stowage::statefulgroup {

namespace {

// A claim that the pod mounts was deleted before the pod used it.
bool lacksClaim(const Member& member) {
  return std::any_of(member.claims.begin(), member.claims.end(), [&](const ObservedClaim& claim) {
    return !claim.claim &&
           std::any_of(member.pod->claims.begin(), member.pod->claims.end(),
                       [&](const auto& volume) { return volume.claim == claim.name; });
  });
}

}  // namespace

Outcome adoptPods(PlanDraft& draft) {
  bool acted = false;
  for (const Member& member : draft.shard.members) {
    if (!hasUndeletedPod(member) || !member.orphan) continue;
    draft.act(AdoptPod{member.replica, member.pod}, "the pod has no owner", ShardWork::kHealing);
    acted = true;
  }
  return acted ? Outcome::kActs : Outcome::kNothing;
}

Outcome createMissingClaims(PlanDraft& draft) {
  bool acted = false;
  for (const Member& member : draft.shard.members) {
    if (member.phase != MemberPhase::kPending || !member.wanted || !lacksClaim(member)) continue;
    draft.act(CreateClaims{member.replica}, "a claim is missing", ShardWork::kHealing);
    acted = true;
  }
  return acted ? Outcome::kActs : Outcome::kNothing;
}

}  // namespace stowage::statefulgroup
