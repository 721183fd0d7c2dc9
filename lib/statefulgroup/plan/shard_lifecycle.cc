#include "statefulgroup/plan/shard_lifecycle.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "statefulgroup/labels.h"
#include "statefulgroup/plan/ownership.h"
#include "statefulgroup/plan/rollout.h"

namespace stowage::statefulgroup {

namespace {

bool isMarkedForRemoval(const kubeapi::MemberPodPtr& pod) {
  return pod != nullptr && pod->meta.annotations.find(kShardRemovalAnnotation) != nullptr;
}

// An update that cannot begin, or that has halted, may wait for ever and so does not count.
bool isRolloutMoving(const ObservedGroup& view, const GroupPlan& plan) {
  if (view.at_rest || !plan.halted.empty()) return false;
  // Between two members, an update waits for its budget to take effect.
  const auto is_pending = [](const ObservedBudget& budget) {
    return budget.name_conflict.empty() && !budget.isInForce();
  };
  return std::ranges::any_of(plan.shards, beginsUpdate) ||
         std::ranges::any_of(view.budgets.shards, is_pending) ||
         std::ranges::any_of(view.shards,
                             [&](const ShardView& shard) { return isUpdating(shard, view); });
}

}  // namespace

kubeapi::StatefulGroupPtr withAtLeastShards(kubeapi::StatefulGroupPtr group, int shards) {
  if (shards <= group->spec.shards) return group;
  auto copy = std::make_shared<kubeapi::StatefulGroup>(*group);
  copy->spec.shards = shards;
  return copy;
}

void includeUnreleasedShards(Observed& observed) {
  // This is the CRD's limit. Users can write any number into the status or a pod's name.
  constexpr int kMaxShards = 256;
  const kubeapi::StatefulGroup& group = *observed.group;
  const Names names(group);
  if (!group.spec.agent || group.spec.agent->remove_shard.empty() || !names.sharded()) return;
  int active = std::max(group.spec.shards, group.status.active_shards);
  // The status misses a shard if the group was restored, or if the operator crashed after creating
  // the shard's pods.
  for (const kubeapi::MemberPodPtr& pod : observed.pods) {
    const auto replica = names.replicaOf(pod->meta.name.view());
    const bool is_ours = isOwnedBy(pod->meta, group) || isOrphanOf(pod->meta, group);
    const bool is_tracked = group.status.active_shards > 0 && isMarkedForRemoval(pod);
    if (replica && is_ours && !is_tracked && !pod->meta.deletion_time)
      active = std::max(active, replica->shard + 1);
  }
  active = std::min(active, kMaxShards);
  observed.unreleased_shards = active - group.spec.shards;
  observed.group = withAtLeastShards(observed.group, active);
}

// All shards of a new group are established, and so are those that an older operator has listed.
int previouslyEstablished(const Observed& observed) {
  const kubeapi::StatefulGroup& group = *observed.group;
  const int known = group.status.established_shards > 0
                        ? group.status.established_shards
                        : static_cast<int>(group.status.shards.size());
  return known > 0 ? std::min(known, observed.desiredShards()) : observed.desiredShards();
}

bool isNewShard(const Observed& observed, int shard) {
  return shard >= previouslyEstablished(observed) && shard < observed.desiredShards();
}

int establishedShards(const ObservedGroup& view) {
  int count = previouslyEstablished(view.observed);
  while (count < view.observed.desiredShards() && view.shards.at(count).available()) ++count;
  return count;
}

std::string shardRemovalObstacle(const ObservedGroup& view, const GroupPlan& plan) {
  for (const ShardView& shard : view.shards) {
    if (!shard.wanted && (std::ranges::any_of(shard.members, hasUndeletedPod) ||
                          std::ranges::any_of(shard.members, endsSoon)))
      return fmt::format("shard {} is removed first", shard.index);
    if (shard.index < view.observed.desiredShards() &&
        std::ranges::none_of(shard.members, &Member::available))
      return fmt::format("shard {} has no available member that could take data", shard.index);
  }
  // Once the hook has begun, the shard may never be healthy again, so an update could not finish.
  const ShardView& last = view.shards.at(view.observed.group->spec.shards - 1);
  const bool has_begun = std::ranges::any_of(last.members, isMarkedForRemoval, &Member::pod);
  return !has_begun && isRolloutMoving(view, plan) ? "the running update finishes first" : "";
}

}  // namespace stowage::statefulgroup
