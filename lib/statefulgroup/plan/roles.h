// Pure functions that decide which member of a shard holds a role of cardinality One, such as the
// leader, and which member should take it over. Returned pointers point into the shard.
#pragma once

#include <vector>

#include "statefulgroup/plan/shard_view.h"

namespace stowage::statefulgroup {

bool isKnownRole(const kubeapi::group::Spec& spec, const Symbol& role);
// Returns whether the role has cardinality One.
bool isSingleRole(const kubeapi::group::Spec& spec, const Symbol& role);
// Returns whether the member reports such a role, even if it has been deposed.
inline bool claimsToLead(const Member& member, const kubeapi::group::Spec& spec) {
  return member.hasPod() && isSingleRole(spec, member.agent.role.role);
}
// Returns the value of the pod's role label, which may be empty.
Symbol labelledRole(const Member& member);

// Sets MemberAgent::deposed. Of the members that report one role, the highest term wins, then a
// ready pod, then the one that has the label. Sets MemberAgent::keeps_label, too.
void judgeRoles(ShardView& shard, const kubeapi::group::Spec& spec);

// The member with a role of cardinality One; of several roles, the one with the highest term.
const Member* leaderOf(const ShardView& shard, const kubeapi::group::Spec& spec);

// Returns whether the shard has available members with roles, but no ready leader.
bool lacksLeader(const ShardView& shard, const kubeapi::group::Spec& spec);

// The member was asked to switch over, and no other member has reported its role since.
inline bool isSwitchingOver(const Member& member) {
  return member.agent.switchover && !member.agent.switchover->done;
}

// Returns the ready member that has taken over from `member`, or nullptr. If members report terms,
// the successor's term must be higher. If `member` neither claims to lead nor is switching over,
// the result is simply the leader.
const Member* successorOf(const ShardView& shard, const Member& member,
                          const kubeapi::group::Spec& spec);

// Sets Member::other_leaders_on_node in all shards.
void countLeadersOnNodes(std::vector<ShardView>& shards, const kubeapi::group::Spec& spec);

// The members with pods, except that replica. The best one to take over a role comes first.
std::vector<const Member*> peersOf(const ShardView& shard, Replica replica);
// Returns the first of peersOf() if it can lead, and nullptr otherwise.
const Member* candidateFor(const ShardView& shard, Replica replica);
// Returns whether the database must not choose the successor itself, because it could choose one
// that is about to be evicted or removed. A terminating leader has no time to be particular.
bool needsCandidate(const ShardView& shard, const Member& leader);

}  // namespace stowage::statefulgroup
