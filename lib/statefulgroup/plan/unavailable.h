// What is known of a member that is not available: since when, what happened to its pods, and which
// revision its last pod had or was to get. No object holds that across several pods, so the status
// of the group remembers it. Pure functions.
#pragma once

#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "statefulgroup/plan/member.h"
#include "statefulgroup/replica_ranges.h"

namespace stowage::statefulgroup {

// The memory of a group's status, by pod. Belongs to one view; the group outlives it.
class UnavailableMembers {
 public:
  UnavailableMembers(const kubeapi::StatefulGroup& group, WallTime now);

  // Sets what follows from the status: `history`, `revisions.next` and `revisions.served`.
  // The rest of the member is set already. `pod`: the name of its pod.
  void recall(Member& member, const Symbol& pod) const;

 private:
  using Known = kubeapi::group::UnhealthyReplica;
  using InFlight = kubeapi::group::InFlight;

  [[nodiscard]] WallTime since(const Member& member, const Known* known) const;
  [[nodiscard]] std::optional<WallTime> podGoneSince(const Member& member,
                                                     const Known* known) const;
  [[nodiscard]] int endedPods(const Member& member, const Known* known) const;
  [[nodiscard]] Symbol nextRevision(const Member& member, const Known* known) const;
  [[nodiscard]] Symbol takenFor(const Member& member) const;
  [[nodiscard]] Symbol servedRevision(const Member& member) const;

  const kubeapi::StatefulGroup& group_;
  const WallTime now_;
  std::unordered_map<Symbol, const Known*> known_;    // by pod
  std::unordered_map<int, const InFlight*> updated_;  // by shard: the member being updated
  std::vector<std::pair<Symbol, ReplicaRanges>> served_;
};

// Since when the group runs. While it is paused or hibernated members are away, and that is no
// failure. Now, when it is either.
WallTime awakeSince(const kubeapi::StatefulGroup& group, WallTime now);

// The status lists only some of many unavailable members, and not this one: it is not known since
// when the member is unavailable, and why. If the operator deleted its pod to update it, the status
// of its shard says so.
bool isOmitted(const Member& member, const kubeapi::StatefulGroup& group);

// The pod was available before the member became unavailable at that time.
bool hasServed(const Member& member, WallTime unavailable_since);

// How much longer no pod may be created under a name that a PodDisruptionBudget holds for evicted
// since `evicted`; nullopt: it may be. The disruption controller knows evicted pods by their names
// alone. A pod that is recreated before the controller has seen its predecessor go counts as
// evicted itself, for two minutes in which no other pod may be evicted. Source:
// kube-controller-manager 1.36, pkg/controller/disruption, DeletionTimeout.
std::optional<base::Duration> heldBackFor(std::optional<WallTime> evicted, WallTime now);

}  // namespace stowage::statefulgroup
