// Rules that give claims the size and the attributes class of their templates.
#include <fmt/format.h>

#include <vector>

#include "statefulgroup/plan/claim_progress.h"
#include "statefulgroup/plan/plan_draft.h"

namespace stowage::statefulgroup {

using kubeapi::group::ExpansionPolicy;

namespace {

// Returns whether the claim must be changed to match its template.
bool isBehind(const ObservedClaim& claim, const kubeapi::group::Spec& spec) {
  const auto* wanted = claimTemplate(spec, claim.claim_template);
  return claim.claim && !claim.terminating() && wanted != nullptr &&
         needsChange(*claim.claim, *wanted);
}

// Chooses which rejected claim change to retry alongside other work. The claims take turns, because
// the API server may never accept one of them.
const ObservedClaim* nextAfterRefusal(const PlanDraft& draft) {
  constexpr base::Duration kTurn = std::chrono::seconds(30);
  std::vector<const ObservedClaim*> behind;
  for (const Member& member : draft.shard.members) {
    for (const ObservedClaim& claim : member.claims) {
      if (isBehind(claim, draft.spec)) behind.push_back(&claim);
    }
  }
  if (behind.empty()) return nullptr;
  const auto turn = static_cast<std::size_t>(draft.context.now.time_since_epoch() / kTurn);
  return behind[turn % behind.size()];
}

// What was found about the claims of one member.
struct ClaimChanges {
  bool acted = false;     // changes are asked for now
  bool changing = false;  // a volume is changing since an earlier request
};

ClaimChanges changeClaims(PlanDraft& draft, const Member& member, bool refused,
                          const ObservedClaim* tried) {
  ClaimChanges found;
  for (const ObservedClaim& claim : member.claims) {
    const auto wanted = claimTemplate(draft.spec, claim.claim_template);
    if (!claim.claim || claim.terminating() || wanted == nullptr) continue;
    const ChangeClaim step{member.replica, claim.claim_template, claim.claim};
    if (canLowerRequest(*claim.claim, *wanted)) {
      draft.act(step, "the template was reverted", ShardWork::kExpanding);
      found.acted = true;
    } else if (needsChange(*claim.claim, *wanted) && refused) {
      if (&claim == tried) draft.note(step, "the template has changed");
    } else if (needsChange(*claim.claim, *wanted)) {
      draft.act(step, "the template has changed", ShardWork::kExpanding);
      found.acted = true;
    } else if (isChanging(*claim.claim)) {
      draft.waitFor(fmt::format("the volume of claim {} is changing", claim.name));
      draft.plan.work = ShardWork::kExpanding;
      found.changing = true;
    }
  }
  return found;
}

}  // namespace

Outcome expandVolumesOfUnavailable(PlanDraft& draft) {
  if (draft.spec.expansion_policy != ExpansionPolicy::kOnline) return Outcome::kNothing;
  for (const Member& member : draft.shard.members) {
    if (!member.wanted || !member.hasPod() || member.available()) continue;
    for (const ObservedClaim& claim : member.claims) {
      if (isBehind(claim, draft.spec))
        draft.note(ChangeClaim{member.replica, claim.claim_template, claim.claim},
                   "the template has changed, and its member does not serve");
    }
  }
  return Outcome::kNothing;
}

// Expands the volumes of one member at a time, in the order of their ordinals.
Outcome expandVolumes(PlanDraft& draft) {
  if (draft.spec.expansion_policy != ExpansionPolicy::kOnline) return Outcome::kNothing;
  const bool refused = claimsWereRefused(draft.context.group);
  const ObservedClaim* tried = refused ? nextAfterRefusal(draft) : nullptr;
  for (const Member& member : draft.shard.members) {
    const auto left = untilRestart(member, draft.spec, draft.context.now);
    if (left == base::Duration::zero()) return Outcome::kNothing;  // update-members is next
    if (left) draft.requeueAfter(*left);
    const ClaimChanges found = changeClaims(draft, member, refused, tried);
    if (found.acted) return Outcome::kActs;
    // The claims of other members wait. Later rules still run, because the expansion may depend on
    // them.
    if (found.changing) return Outcome::kNothing;
  }
  return Outcome::kNothing;
}

}  // namespace stowage::statefulgroup
