#include "statefulgroup/plan/roles.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "statefulgroup/labels.h"

namespace stowage::statefulgroup {

using kubeapi::group::Spec;

namespace {

auto strengthOfClaim(const Member& member) {
  return std::tuple(member.agent.role.term, isReady(member),
                    labelledRole(member) == member.agent.role.role, -member.replica.ordinal);
}

// A leader that is cut off keeps reporting its old term. It does not get the label back when its
// successor fails. A member that is labelled as a follower has just been elected, and may be the
// last to learn its own term.
bool isOutOfDate(const Member& member, const Member& other) {
  return labelledRole(member).empty() && member.agent.role.term != 0 && isReady(other) &&
         other.agent.role_reported && !other.agent.role.role.empty() &&
         other.agent.role.term > member.agent.role.term;
}

bool isAbleToLead(const Member& member) { return member.inSync() && member.voter; }

}  // namespace

bool isKnownRole(const Spec& spec, const Symbol& role) {
  return std::any_of(spec.roles.begin(), spec.roles.end(),
                     [&](const auto& known) { return known.name == role; });
}

bool isSingleRole(const Spec& spec, const Symbol& role) {
  return !role.empty() && std::any_of(spec.roles.begin(), spec.roles.end(), [&](const auto& known) {
    return known.name == role && known.cardinality == kubeapi::group::RoleCardinality::kOne;
  });
}

Symbol labelledRole(const Member& member) {
  return member.hasPod() ? valueAt(member.pod->meta.labels, kRoleLabel) : Symbol();
}

void judgeRoles(ShardView& shard, const Spec& spec) {
  const bool claimed = std::any_of(shard.members.begin(), shard.members.end(),
                                   [&](const Member& any) { return claimsToLead(any, spec); });
  for (Member& member : shard.members) {
    member.agent.keeps_label = member.agent.role.cut_off && isReady(member) &&
                               !(claimed && isSingleRole(spec, labelledRole(member)));
    if (!claimsToLead(member, spec)) continue;
    member.agent.deposed =
        std::any_of(shard.members.begin(), shard.members.end(), [&](const Member& other) {
          const bool rival = other.agent.role.role == member.agent.role.role &&
                             strengthOfClaim(other) > strengthOfClaim(member);
          return rival || isOutOfDate(member, other);
        });
  }
}

const Member* leaderOf(const ShardView& shard, const Spec& spec) {
  const Member* leader = nullptr;
  for (const Member& member : shard.members) {
    if (!claimsToLead(member, spec) || member.agent.deposed) continue;
    if (leader == nullptr || member.agent.role.term > leader->agent.role.term) leader = &member;
  }
  return leader;
}

bool lacksLeader(const ShardView& shard, const Spec& spec) {
  const bool elects = std::any_of(spec.roles.begin(), spec.roles.end(),
                                  [&](const auto& role) { return isSingleRole(spec, role.name); });
  if (!shard.wanted || !elects || spec.consensus.type == kubeapi::group::ConsensusType::kNone)
    return false;
  // Every group has the default roles, also one that never uses them.
  bool has_roles = false;
  for (const Member& member : shard.members) {
    // A terminating leader serves until it has handed over.
    if (!member.hasPod() || !kubeapi::isReady(*member.pod) ||
        member.phase == MemberPhase::kNodeGone)
      continue;
    const MemberAgent& agent = member.agent;
    const Symbol role = agent.keeps_label ? labelledRole(member) : agent.role.role;
    if (isSingleRole(spec, role) && !agent.deposed) return false;
    // A member without an agent may be the leader.
    if (agent.missing && role.empty()) return false;
    // Only spec.agent must use the names in spec.roles. For other agents, an unknown name may mean
    // the leader.
    if (!role.empty() && !isKnownRole(spec, role) && !spec.agent) return false;
    has_roles = has_roles || (member.available() &&
                              (!role.empty() || agent.role_reported || !agent.role.error.empty()));
  }
  return has_roles;
}

const Member* successorOf(const ShardView& shard, const Member& member, const Spec& spec) {
  const auto succeeds = [&](const Member& other) {
    if (claimsToLead(member, spec))
      return other.agent.role.role == member.agent.role.role &&
             other.agent.role.term > member.agent.role.term;
    if (!isSwitchingOver(member)) return true;
    return other.agent.role.role == member.agent.switchover->role &&
           (other.agent.role.term == 0 || other.agent.role.term > member.agent.switchover->term);
  };
  for (const Member& other : shard.members) {
    if (other.replica == member.replica || !isReady(other)) continue;
    if (claimsToLead(other, spec) && !other.agent.deposed && succeeds(other)) return &other;
  }
  return nullptr;
}

void countLeadersOnNodes(std::vector<ShardView>& shards, const Spec& spec) {
  std::map<Symbol, int> leaders;
  for (const ShardView& shard : shards) {
    if (const Member* leader = leaderOf(shard, spec)) ++leaders[leader->pod->node_name];
  }
  for (ShardView& shard : shards) {
    const Member* leader = leaderOf(shard, spec);
    if (leader != nullptr) --leaders[leader->pod->node_name];
    for (Member& member : shard.members) {
      if (member.hasPod()) member.other_leaders_on_node = leaders[member.pod->node_name];
    }
    if (leader == nullptr) continue;
    // A drain moves several leaders at once, so later shards count this one at its destination.
    const bool moves =
        isSwitchingOver(*leader) || isTerminating(*leader) || leader->node.isDraining();
    const Member* successor = moves ? candidateFor(shard, leader->replica) : nullptr;
    ++leaders[(successor != nullptr ? successor : leader)->pod->node_name];
  }
}

// A member that is about to be disrupted itself would have to pass the role on.
std::vector<const Member*> peersOf(const ShardView& shard, Replica replica) {
  std::vector<const Member*> peers;
  for (const Member& member : shard.members) {
    if (member.hasPod() && !(member.replica == replica)) peers.push_back(&member);
  }
  const auto drawbacks = [](const Member* member) {
    const bool is_leaving = member->operation && member->operation->kind == OperationKind::kScaleIn;
    return std::tuple(!isAbleToLead(*member), member->node.state != ObservedNode::State::kReady,
                      is_leaving, member->node.isDraining(), !member->wanted,
                      member->operation.has_value(), member->outdated(),
                      member->other_leaders_on_node, member->replica.ordinal);
  };
  std::sort(peers.begin(), peers.end(),
            [&](const Member* a, const Member* b) { return drawbacks(a) < drawbacks(b); });
  return peers;
}

const Member* candidateFor(const ShardView& shard, Replica replica) {
  const std::vector<const Member*> peers = peersOf(shard, replica);
  return !peers.empty() && isAbleToLead(*peers.front()) ? peers.front() : nullptr;
}

bool needsCandidate(const ShardView& shard, const Member& leader) {
  // A member that is unavailable now may be back by the time that the database chooses.
  const auto goes_soon = [](const Member* member) {
    return member->voter && !isTerminating(*member) &&
           (member->node.isDraining() || !member->wanted);
  };
  const Member* candidate = candidateFor(shard, leader.replica);
  return !isTerminating(leader) && candidate != nullptr && !goes_soon(candidate) &&
         std::ranges::any_of(peersOf(shard, leader.replica), goes_soon);
}

}  // namespace stowage::statefulgroup
