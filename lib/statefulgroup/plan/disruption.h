// Before a member is disrupted: which one goes first, whether the shard can spare it, and whether
// an operation on it is running. Pure functions.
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
// count of I1 (docs/guides/statefulgroup.md). Voters that are behind count only if `member` is
// behind, too: its update takes no copy of the data away, and may be what all of them need.
int availableWithout(const ShardView& shard, const Member& member);
// The number of existing or of desired voters, whichever is larger.
int votersFor(const ShardView& shard, const kubeapi::group::Spec& spec);
// The shard's minAvailable: floorOf() (quorum.h) of votersFor().
int minAvailableVoters(const ShardView& shard, const kubeapi::group::Spec& spec);
// Whether the shard can spare that member for a while.
bool maySpare(const ShardView& shard, const Member& member, const kubeapi::group::Spec& spec);
// Whether the shard can spare that member for good: it has its floor now, and the members that stay
// have their own. Only in this way two voters become one.
bool mayLeave(const ShardView& shard, const Member& member, const kubeapi::group::Spec& spec);

// An agent may have removed the member from the consensus already: its pod is deleted even if the
// member is wanted again, and the next one joins as a new member.
bool hasBegunToLeave(const Member& member, const kubeapi::group::Spec& spec);

// No other member has reported a term as high as this one, which leads no more or cannot be asked.
// False for an only member: no other could take over with less.
bool knowsNewestTermAlone(const ShardView& shard, const Member& member);

// The member is wanted, and between the deletion of its pod and being available again at its
// target.
bool updateInFlight(const Member& member);

// The member is being changed in place, and is not yet what it was to become, or not available
// again.
bool isBeingChanged(const Member& member);
// The node does not give the pod the resources that it is to have, or not in time: the member gets
// a new pod, unless podUpdatePolicy is InPlaceOnly.
bool resizeFailed(const Member& member, const kubeapi::group::Spec& spec, WallTime now);

// Why a member that is at its revision needs a new pod all the same; empty: it does not.
std::string whyRecreated(const Member& member, const kubeapi::group::Spec& spec, WallTime now);

// The slots of the voters that have pods; slotOf: -1 when the pod names none.
std::vector<int> slotsOf(const ShardView& shard);
int slotOf(const Member& member);
std::optional<int> slotOf(const kubeapi::MemberPod& pod);

}  // namespace stowage::statefulgroup
