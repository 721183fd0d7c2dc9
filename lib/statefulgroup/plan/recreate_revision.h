// At which revision a member is recreated that lost its pod in the middle of a rollout. A rollout
// updates the members of a shard one after another. A member does not follow out of turn to a new
// revision at which another one may not become available. revisionOfNextPod() decides:
//
//   The member ...                                          Its next pod has ...
//   was deleted to be updated                               the new revision
//   was unavailable before the new revision was wanted      the new revision: it may help
//   lost its pod before its turn, and                       its old revision
//     - another member is on its way to the new revision, or stuck there,
//     - the rollout has halted, or
//     - the group was paused or hibernated meanwhile
//   lost its pod before its turn, otherwise                 the new revision: this is its turn
//   is not listed in the status, as too many are            the last revision that was wholly
//   unavailable                                             rolled out
//   is new                                                  the new revision. After a halt, or if
//                                                           the quorum needs it beside an update,
//                                                           the last one fully rolled out
//
// The member gets the new revision at once with strategy OnDelete, if its old revision no longer
// exists, and if the new one is known to be good, as after a rollback (failedOutOfTurn()).
//
// docs/decisions/0021-one-by-one.md has the reasons. Private to lib/statefulgroup/plan. Pure.
#pragma once

#include "statefulgroup/plan/plan_draft.h"

namespace stowage::statefulgroup {

// The time in which a pod that stopped serving may recover, and a new pod may get a node.
inline constexpr base::Duration kRecoveryGrace = std::chrono::minutes(1);

// The revision of the next pod of an absent member.
Symbol revisionOfNextPod(PlanDraft& draft, const Member& member);

// Returns whether a new member should wait because another member of its shard is being updated to
// the same revision. That update will soon show whether the revision works.
bool isNewBesideUpdate(PlanDraft& draft, const Member& member);

// Returns whether an outdated, unavailable pod keeps its revision for now, because its turn has not
// come or it was just recreated. It may record the reason with PlanDraft::waitFor().
bool keepsRevision(PlanDraft& draft, const Member& member);

}  // namespace stowage::statefulgroup
