// Pure functions that decide in which order members are disrupted, whether the shard can spare a
// member, and whether an operation is in progress.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "statefulgroup/plan/shard_view.h"

namespace stowage::statefulgroup {

// The members that have pods, in update order; the shard outlives them. First come outdated members
// that have not joined or caught up (isOutdatedAndUnanswered()), then members with an operation.
// Then the lowest updatePriority goes first, unless the order is OrdinalDescending. Within one
// priority, members with claims on cordoned nodes go last. Otherwise the highest ordinal goes
// first.
std::vector<const Member*> inUpdateOrder(const ShardView& shard, const kubeapi::group::Spec& spec);

// Counts the other voters that are available and have no operation, or only a resize. This is the
// count of I1 (docs/reference/statefulgroup.md). Voters that are behind count only if `member` is
// behind, too: its update takes no copy of the data away, and may be what all of them need.
int availableWithout(const ShardView& shard, const Member& member);
// The number of existing or of desired voters, whichever is larger.
int votersFor(const ShardView& shard, const kubeapi::group::Spec& spec);
// The shard's minAvailable: requiredVoters() (quorum.h) of votersFor().
int minAvailableVoters(const ShardView& shard, const kubeapi::group::Spec& spec);
// Returns a voter that must recover first, because only one available member is disrupted at a time
// (disruptsOneAtATime() in quorum.h), or null. Repairs wait for nobody: that is if `member` is
// unavailable or behind itself, or if the other voter is to be removed, which may need an update.
const Member* voterToWaitFor(const ShardView& shard, const Member& member,
                             const kubeapi::group::Spec& spec);
// Whether the shard can spare that member for a while.
bool maySpare(const ShardView& shard, const Member& member, const kubeapi::group::Spec& spec);
// Returns whether the member can be removed permanently. The shard must meet its minimum now, and
// the remaining members must meet the minimum of the smaller shard. This lets two voters become
// one. It ignores voterToWaitFor(), because those voters may need this member's node or quota.
bool mayLeave(const ShardView& shard, const Member& member, const kubeapi::group::Spec& spec);

// An agent may have removed the member from the consensus already: its pod is deleted even if the
// member is wanted again, and the next one joins as a new member.
bool hasBegunToLeave(const Member& member, const kubeapi::group::Spec& spec);
// Returns whether such a member still has its pod. It is not asked to join and may have left
// already, so it may never become ready. No rule may wait for it without a limit.
bool isLeaving(const Member& member, const kubeapi::group::Spec& spec);

// Returns whether the member, which no longer leads or cannot be asked, has reported a higher term
// than all others. It is false for a shard's only member, since no peer with older data could take
// over.
bool knowsNewestTermAlone(const ShardView& shard, const Member& member);

// Returns whether a desired member is being updated, and is not yet available at its target
// revision.
bool updateInFlight(const Member& member);

// Returns whether an in-place change is incomplete, or the member has not recovered from it yet.
bool isBeingChanged(const Member& member);
// Returns whether an in-place resize is infeasible or overdue, so that the member needs a new pod.
// It is always false with podUpdatePolicy InPlaceOnly.
bool resizeFailed(const Member& member, const kubeapi::group::Spec& spec, WallTime now);

// Returns why a member needs a new pod although it is up to date, or an empty string.
std::string whyRecreated(const Member& member, const kubeapi::group::Spec& spec, WallTime now);

// Returns the slots of the voters that have pods. A member without a slot label has the slot -1.
std::vector<int> slotsOf(const ShardView& shard);
int slotOf(const Member& member);
std::optional<int> slotOf(const kubeapi::MemberPod& pod);

}  // namespace stowage::statefulgroup
