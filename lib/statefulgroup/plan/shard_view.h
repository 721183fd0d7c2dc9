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
  bool wanted = true;           // spec.shards counts it
  std::vector<Member> members;  // that are wanted or exist, by ordinal
  int copies = 0;               // ready pods that the budget selects and that are no members

  [[nodiscard]] int countPods() const;
  // Voters that exist: also those whose pods have ended, and those that departed without leaving
  // the consensus.
  [[nodiscard]] int votersThere() const;
  // The same, and wanted voters without a pod whose claims say that they are members.
  [[nodiscard]] int votersKnown() const;
  // What the shard's PodDisruptionBudget is computed from.
  [[nodiscard]] ShardSize size() const;
  [[nodiscard]] int availableVoters() const;
  [[nodiscard]] int votersInSync() const;
  // Every wanted member is available and not behind, and no other exists.
  [[nodiscard]] bool available() const;
};

// Gives Member::in_place for a member whose pod and revisions are set. Empty: always InPlace::kNo.
using InPlaceOf = std::function<InPlace(const Member& member)>;

// The shards by index; also those with pods that spec.shards does not count any more.
std::vector<ShardView> viewShards(const Observed& observed, const Names& names,
                                  const Targets& targets, WallTime now,
                                  const InPlaceOf& in_place_of = {});

}  // namespace stowage::statefulgroup
