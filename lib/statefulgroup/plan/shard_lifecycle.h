// Pure functions for the life cycle of a shard (docs/decisions/0055):
//
//   new --complete--> established --spec.shards lowered--> unreleased --removeShard--> removed
//
// An unreleased shard still holds data, so it needs everything that any shard needs. The operator
// therefore works on a copy of the group whose spec.shards includes it. Groups without
// agent.removeShard have no unreleased shards.
#pragma once

#include <string>

#include "statefulgroup/plan/group_plan.h"

namespace stowage::statefulgroup {

// Returns the group itself, or a copy if spec.shards must be raised to `shards`.
kubeapi::StatefulGroupPtr withAtLeastShards(kubeapi::StatefulGroupPtr group, int shards);
// Adds the unreleased shards to observed.group, and sets observed.unreleased_shards.
void includeUnreleasedShards(Observed& observed);

// Returns the number of shards that are neither new nor being removed.
int previouslyEstablished(const Observed& observed);
// Returns whether the shard was added to an existing group, and has not been complete yet.
bool isNewShard(const Observed& observed, int shard);
// Returns the next value of status.establishedShards.
int establishedShards(const ObservedGroup& view);

// Returns why the last unreleased shard must not be asked now, or an empty string.
std::string shardRemovalObstacle(const ObservedGroup& view, const GroupPlan& plan);

}  // namespace stowage::statefulgroup
