#include "statefulgroup/status/needed_voters.h"

#include <algorithm>

#include "statefulgroup/plan/disruption.h"
#include "statefulgroup/plan/shard_lifecycle.h"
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
         (spec.membership.mode != kubeapi::group::HookMode::kNone && !member.agent.joined);
}

}  // namespace

NeededVoters neededVoters(const ShardView& shard, const kubeapi::StatefulGroup& group) {
  const kubeapi::group::Spec& spec = group.spec;
  const auto added = static_cast<int>(
      std::count_if(shard.members.begin(), shard.members.end(),
                    [&](const Member& member) { return isUncountedNewVoter(member, spec); }));
  const int voters = wantedVoters(spec) - added;
  if (added == 0 || voters <= 0 || !wasFormed(group))
    return {minAvailableVoters(shard, spec), servingVoters(spec)};
  return {floorOf(spec, voters),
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
