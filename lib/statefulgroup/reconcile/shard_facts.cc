#include "statefulgroup/reconcile/shard_facts.h"

#include <fmt/format.h>

#include <algorithm>

#include "statefulgroup/labels.h"
#include "statefulgroup/plan/roles.h"
#include "statefulgroup/reconcile/older_claims.h"

namespace stowage::statefulgroup {

namespace {

// When in doubt, assume that the member has joined, because a second bootstrap would split the
// shard. An outdated pod may predate the hook, and a claim that predates the group may hold another
// group's data.
bool mayHaveJoined(const Member& member, const kubeapi::StatefulGroup& group) {
  return member.agent.joined || (member.outdated() && member.available()) ||
         std::any_of(member.claims.begin(), member.claims.end(), [&](const ObservedClaim& one) {
           return one.claim && (one.claim->meta.annotations.find(kJoinedAnnotation) != nullptr ||
                                predatesGroup(*one.claim, group));
         });
}

}  // namespace

kubeapi::hooks::Request shardFacts(const kubeapi::StatefulGroup& group, const ShardView& shard,
                                   Replica subject, HookVerb verb) {
  const std::string service = Names(group).headlessService(shard.index);
  const auto hostOf = [&](const Member& member) {
    return fmt::format("{}.{}.{}.svc", member.pod->meta.name.view(), service, group.meta.ns.view());
  };
  kubeapi::hooks::Request facts;
  for (const Member* peer : peersOf(shard, subject))
    facts.peers.push_back({peer->pod->meta.name.str(), hostOf(*peer), peer->pod->ip,
                           peer->agent.deposed ? std::string() : peer->agent.role.role.str(),
                           peer->inSync(), !peer->outdated()});
  if (const Member* leader = leaderOf(shard, group.spec)) {
    facts.leader = leader->pod->meta.name.str();
    facts.leader_host = hostOf(*leader);
    facts.leader_ip = leader->pod->ip;
  }
  const Member* candidate = verb == HookVerb::kSwitchover ? candidateFor(shard, subject) : nullptr;
  if (candidate != nullptr) facts.candidate = candidate->pod->meta.name.str();
  facts.bootstrap =
      verb == HookVerb::kJoin &&
      std::none_of(shard.members.begin(), shard.members.end(),
                   [&](const Member& member) { return mayHaveJoined(member, group); });
  return facts;
}

}  // namespace stowage::statefulgroup
