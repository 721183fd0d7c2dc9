#include "statefulgroup/plan/switchover_request.h"

#include <fmt/format.h>

#include "base/one_line.h"
#include "statefulgroup/plan/roles.h"

namespace stowage::statefulgroup {

const Member* requestedCandidate(const ShardView& shard, const Member& leader,
                                 std::string_view successor) {
  for (const Member* peer : peersOf(shard, leader.replica)) {
    if (peer->wanted && peer->voter && peer->inSync() &&
        (successor.empty() || peer->pod->meta.name.view() == successor))
      return peer;
  }
  return nullptr;
}

std::string switchoverObstacle(const ShardView& shard, const Member& leader,
                               std::string_view successor, const kubeapi::group::Spec& spec) {
  if (spec.switchover.mode == kubeapi::group::HookMode::kNone)
    return "the group has no switchover hook";
  if (!shard.wanted) return "the shard is being removed";
  if (!claimsToLead(leader, spec) || leader.agent.deposed)
    return leader.pod->meta.name.str() + " is not the leader";
  for (const Member& member : shard.members) {
    if (isSwitchingOver(member)) return member.pod->meta.name.str() + " is already switching over";
    if (member.operation || endsSoon(member))
      return member.pod->meta.name.str() + " is being updated or removed; try again afterwards";
  }
  const Member* candidate = requestedCandidate(shard, leader, successor);
  if (candidate == nullptr && successor.empty())
    return "no other voting member is available and in sync";
  if (candidate == nullptr)
    return fmt::format("{} is not an available voting member of shard {} that is in sync",
                       base::oneLine(successor, 253), shard.index);
  // The operator would move the role away from a draining node again.
  if (candidate->node.isDraining() || candidate->node.state != ObservedNode::State::kReady)
    return fmt::format("the node of {} is cordoned or not ready", candidate->pod->meta.name.view());
  return {};
}

}  // namespace stowage::statefulgroup
