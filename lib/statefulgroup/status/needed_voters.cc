#include "statefulgroup/status/needed_voters.h"

#include <algorithm>

#include "statefulgroup/plan/shard_lifecycle.h"
#include "statefulgroup/quorum.h"
#include "statefulgroup/status/group_status.h"

namespace stowage::statefulgroup {

using kubeapi::group::ConsensusType;

namespace {

// Without membership hooks, a majority may count a new member from the start.
bool isUncountedNewVoter(const Member& member, const kubeapi::group::Spec& spec) {
  if (!member.wanted || !member.voter || member.available() || !member.revisions.served.empty() ||
      member.hasServed())
    return false;
  return spec.consensus.type != ConsensusType::kQuorum ||
         (spec.membership.mode != kubeapi::group::HookMode::kNone &&
          !member.agent.countsAsJoined());
}

// The pod of a removed member may take a while to end. If peers remove members, its claims tell
// whether the consensus still counts it.
bool hasLeftShard(const Member& member, const kubeapi::group::Spec& spec) {
  if (member.wanted || !member.voter || !isTerminating(member)) return false;
  return !asksPeers(spec) || std::ranges::all_of(member.claims, [](const ObservedClaim& claim) {
    return claim.quarantined() && claim.leaving().empty();
  });
}

}  // namespace

NeededVoters neededVoters(const ShardView& shard, const kubeapi::StatefulGroup& group) {
  const kubeapi::group::Spec& spec = group.spec;
  const auto added = static_cast<int>(
      std::count_if(shard.members.begin(), shard.members.end(),
                    [&](const Member& member) { return isUncountedNewVoter(member, spec); }));
  const int voters = wantedVoters(spec) - added;
  if (added == 0 || voters <= 0 || !wasFormed(group)) {
    const auto left = static_cast<int>(std::ranges::count_if(
        shard.members, [&](const Member& member) { return hasLeftShard(member, spec); }));
    const int counted = std::max(shard.wanted ? wantedVoters(spec) : 0, shard.knownVoters() - left);
    return {requiredVoters(spec, counted), servingVoters(spec)};
  }
  return {requiredVoters(spec, voters),
          spec.consensus.type == ConsensusType::kQuorum ? quorumOf(voters) : 1};
}

bool isFormingShard(const ShardView& shard, const Observed& observed) {
  if (!isNewShard(observed, shard.index) || !wasFormed(*observed.group)) return false;
  const NeededVoters needed = neededVoters(shard, *observed.group);
  return shard.availableVoters() < std::max(needed.healthy, needed.serving) &&
         std::ranges::none_of(
             shard.members,
             [](const Member& member) {
               return !member.available() && !member.revisions.served.empty();
             });
}

}  // namespace stowage::statefulgroup
