// ShardView: the members of one shard as a reconcile observes them. Derived from the cached objects
// and the status of the group; nothing is remembered between two views. Plain values.
#pragma once

#include <functional>
#include <vector>

#include "statefulgroup/names.h"
#include "statefulgroup/observed.h"
#include "statefulgroup/plan/desired.h"
#include "statefulgroup/plan/member.h"
#include "statefulgroup/quorum.h"

namespace stowage::statefulgroup {

struct ShardView {
  int index = 0;
  bool wanted = true;           // its index is below spec.shards
  std::vector<Member> members;  // desired and existing members, by ordinal
  int copies = 0;               // ready pods that the budget selects and that are no members

  [[nodiscard]] int countPods() const;
  // Counts the voters that have a pod in any phase, or lost it without leaving the consensus.
  [[nodiscard]] int existingVoters() const;
  // Like existingVoters(), plus the desired voters without a pod whose claims show that they are
  // members.
  [[nodiscard]] int knownVoters() const;
  // What the shard's PodDisruptionBudget is computed from.
  [[nodiscard]] ShardSize size() const;
  [[nodiscard]] int availableVoters() const;
  [[nodiscard]] int votersInSync() const;
  // Every wanted member is available and not behind, and no other exists.
  [[nodiscard]] bool available() const;
};

// Computes Member::in_place from the member's pod and revisions. An empty function means
// InPlace::kNo.
using InPlaceOf = std::function<InPlace(const Member& member)>;

// Returns the shards by index, including those beyond spec.shards that still have pods.
std::vector<ShardView> viewShards(const Observed& observed, const Names& names,
                                  const Targets& targets, WallTime now,
                                  const InPlaceOf& in_place_of = {});

}  // namespace stowage::statefulgroup
