// Roles of cardinality One, judged for a whole shard: who has one, and who should take it over. The
// shard outlives the members that are returned. Pure functions.
#pragma once

#include <vector>

#include "statefulgroup/plan/shard_view.h"

namespace stowage::statefulgroup {

bool isKnownRole(const kubeapi::group::Spec& spec, const Symbol& role);
// The spec gives that role the cardinality One.
bool isSingleRole(const kubeapi::group::Spec& spec, const Symbol& role);
// The member reports such a role, rightly or not.
inline bool claimsToLead(const Member& member, const kubeapi::group::Spec& spec) {
  return member.hasPod() && isSingleRole(spec, member.agent.role.role);
}
// The role on the label of its pod; empty: none.
Symbol labelledRole(const Member& member);

// Sets MemberAgent::deposed. Of the members that report one role, the highest term wins, then a
// ready pod, then the one that has the label. Sets MemberAgent::keeps_label, too.
void judgeRoles(ShardView& shard, const kubeapi::group::Spec& spec);

// The member with a role of cardinality One; of several roles, the one with the highest term.
const Member* leaderOf(const ShardView& shard, const kubeapi::group::Spec& spec);

// Members of the shard are available and have roles, and no ready one leads.
bool lacksLeader(const ShardView& shard, const kubeapi::group::Spec& spec);

// The member was asked to switch over, and no other member has reported its role since.
inline bool isSwitchingOver(const Member& member) {
  return member.agent.switchover && !member.agent.switchover->done;
}

// The ready member that has taken over from `member`, which claims to lead or is switching over.
// If members tell terms, the successor's is higher. Of any other member: the leader. nullptr: none.
const Member* successorOf(const ShardView& shard, const Member& member,
                          const kubeapi::group::Spec& spec);

// The members with pods, except that replica. The best one to take over a role comes first.
std::vector<const Member*> peersOf(const ShardView& shard, Replica replica);
// The first of them, if it is able to lead; else nullptr.
const Member* candidateFor(const ShardView& shard, Replica replica);

}  // namespace stowage::statefulgroup
