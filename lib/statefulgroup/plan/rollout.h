// The state of a rollout: which members are on their way to the new revision, whether the rollout
// has halted, and whether it is given up. Pure.
#pragma once

#include <optional>
#include <string>

#include "statefulgroup/plan/group_plan.h"

namespace stowage::statefulgroup {

// Nothing is rolled out: all members that exist are what they are to be, and were before.
bool isAtRest(const ObservedGroup& view);

// Since when the revision that members go to is wanted; nullopt: not known.
std::optional<WallTime> updateMade(const ObservedGroup& view);

// When the rollout began that is not complete yet: the first revision was wanted that came after
// the last one that was wholly rolled out. nullopt: there is no such rollout, or its time is not
// known.
std::optional<WallTime> rolloutBegan(const ObservedGroup& view);

// The most voters of one shard that are available, or have become unavailable since the rollout
// began.
int servedInRollout(const ObservedGroup& view);

// The member was unavailable before the rollout: it lacks a volume or a node, and not the update.
bool wasUnavailableBeforeRollout(const Member& member, const ObservedGroup& view);

// A member of the shard is between the deletion of its pod and being available again at its target.
// Not one that was unavailable before the rollout for another reason.
bool isUpdating(const ShardView& shard, const ObservedGroup& view);

// Since when the shard waits for a member that is being updated; nullopt: it does not.
std::optional<WallTime> updateInFlightSince(const ShardView& shard, const ObservedGroup& view);

// Why the rollout has halted; empty: it has not.
std::string haltOf(const ObservedGroup& view);

// Whether pods go back to the last good revision, with rollingUpdate.onFailure Rollback: the
// rollout has halted now, or this revision was given up before. Scaling changes the spec, and is no
// new template.
bool mustRollBack(const ObservedGroup& view);

}  // namespace stowage::statefulgroup
