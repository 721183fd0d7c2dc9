#include "statefulgroup/plan/stop_plan.h"

#include <fmt/format.h>

#include <algorithm>

#include "statefulgroup/plan/recreation.h"

namespace stowage::statefulgroup {

using kubeapi::group::RoleCardinality;
using kubeapi::group::RoleQuorum;
using kubeapi::group::TerminationOrder;

namespace {

int stageOf(const Member& member, const kubeapi::StatefulGroup& group) {
  if (group.spec.termination_order == TerminationOrder::kUnordered) return 0;
  for (const auto& role : group.spec.roles) {
    if (!(role.name == member.agent.role.role)) continue;
    if (role.cardinality == RoleCardinality::kOne) return 2;
    return role.quorum == RoleQuorum::kObserves ? 0 : 1;
  }
  return 1;
}

// A hibernated member returns, and needs its data then.
bool keepsPod(const Member& member, const kubeapi::StatefulGroup& group) {
  return !group.meta.deletion_time && member.wanted && holdsDeletedVolume(member);
}

}  // namespace

ShardPlan planStop(const ShardView& shard, const kubeapi::StatefulGroup& group) {
  ShardPlan plan;
  int stage = 3;
  const Member* kept = nullptr;
  for (const Member& member : shard.members) {
    if (!member.hasPod()) continue;
    if (keepsPod(member, group)) {
      kept = &member;
    } else if (!hangsTerminating(member)) {
      stage = std::min(stage, stageOf(member, group));
    }
  }
  for (const Member& member : shard.members) {
    if (!member.hasPod() || keepsPod(member, group) || stageOf(member, group) != stage) continue;
    plan.waits_for = fmt::format("{} is stopping", member.pod->meta.name.view());
    if (member.phase == MemberPhase::kTerminating) continue;
    plan.actions.push_back(
        {RemovePod{member.replica, member.pod, Removal::kDelete, false, {}},
         group.meta.deletion_time ? "the group is being deleted" : "the group is hibernated"});
  }
  for (const Member& member : shard.members) {
    if (hangsTerminating(member) && plan.waits_for.empty())
      plan.waits_for = fmt::format("{} is stopping on node {}, which does not answer",
                                   member.pod->meta.name.view(), member.pod->node_name.view());
  }
  if (kept != nullptr && plan.waits_for.empty()) {
    plan.waits_for = recreationObstacle(*kept, kept->pod->meta.name.str(), group);
    plan.recreation_blocked = true;
  }
  if (!plan.waits_for.empty()) plan.work = ShardWork::kScalingIn;
  return plan;
}

}  // namespace stowage::statefulgroup
