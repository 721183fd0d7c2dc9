// The rule that replaces the lost volumes of members.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "statefulgroup/plan/disruption.h"
#include "statefulgroup/plan/plan_draft.h"
#include "statefulgroup/plan/recreation.h"
#include "statefulgroup/plan/voluntary.h"

namespace stowage::statefulgroup {

namespace {

// A deleted node may register again, with its disks, for recovery.nodeLossGraceSeconds.
bool isNodeGivenUp(PlanDraft& draft, const Member& member) {
  const auto grace = std::chrono::seconds(draft.spec.recovery.node_loss_grace_seconds);
  // The current pod was created when its predecessor disappeared with the node. Count from then,
  // because the member may have been unavailable for much longer.
  if (!member.pod) return false;
  const auto since = std::max(member.history.unavailable_since,
                              member.pod->meta.creation_time.value_or(draft.context.now));
  const auto away = draft.context.now - since;
  if (away >= grace) return true;
  draft.requeueAfter(grace - away);
  return false;
}

}  // namespace

// This only selects candidates. The action asks the API server which volumes are really lost.
Outcome replaceVolumes(PlanDraft& draft) {
  if (!replacesVolumes(draft.spec)) return Outcome::kNothing;
  int down = 0;
  for (const Member& member : draft.shard.members) down += member.wanted && !member.available();
  for (const Member& member : draft.shard.members) {
    if (!member.wanted || !hasNoNode(member) || !member.other_owner.empty()) continue;
    ReplaceVolumes step{member.replica, member.pod, {}, isNodeGivenUp(draft, member)};
    bool known = false;
    for (const ObservedClaim& claim : member.claims) {
      if (!claim.claim || claim.terminating() || claim.claim->volume_name.empty()) continue;
      known = known || isLost(claim) || claim.givenUp();
      step.claims.push_back(claim.claim);
    }
    if (step.claims.empty()) continue;
    // A terminating pod may hang on a silent node; the minimum is checked when it is gone.
    const auto terminating = std::find_if(draft.shard.members.begin(), draft.shard.members.end(),
                                          [](const Member& other) { return isTerminating(other); });
    if (terminating != draft.shard.members.end()) {
      if (known) draft.waitFor(fmt::format("{} is terminating", draft.podOf(*terminating)));
      continue;
    }
    const bool alone =
        draft.shard.availableVoters() == 0 || down > draft.spec.recovery.max_replacements_per_shard;
    // A pending update marks its member as unavailable, and no member is updated while another one
    // is: break that deadlock here. But a member that is being removed may free the node that this
    // one waits for.
    const bool suspected = step.with_hosts && !draft.any([](const Member& other) {
      return !other.wanted && hasUndeletedPod(other) && other.operation.has_value();
    });
    if (!alone && (known || suspected) && postponeOthers(draft, member)) continue;
    // The lost volume may have been the last copy, or the one from which others are being copied.
    if (alone || !maySpare(draft.shard, member, draft.spec)) {
      if (known)
        draft.waitFor(
            fmt::format("{} has lost a volume, and the other members of its shard must be "
                        "available to replace it",
                        draft.podOf(member)));
      continue;
    }
    draft.note(std::move(step), "its volumes may be lost");
  }
  return Outcome::kNothing;
}

}  // namespace stowage::statefulgroup
