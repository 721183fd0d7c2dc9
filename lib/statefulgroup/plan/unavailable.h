// Recovers the history of unavailable members: when they failed, what happened to their pods, and
// which revision they had or were about to get. The group's status stores this, because it spans
// several pods. These are pure functions.
#pragma once

#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "statefulgroup/plan/member.h"
#include "statefulgroup/replica_ranges.h"

namespace stowage::statefulgroup {

// An index of the history in a group's status. The group must outlive it.
class UnavailableMembers {
 public:
  UnavailableMembers(const kubeapi::StatefulGroup& group, WallTime now);

  // Fills in `history`, `revisions.next` and `revisions.served`. The member's other fields must be
  // set already. `pod` is the name of its pod.
  void recall(Member& member, const Symbol& pod) const;

 private:
  using Known = kubeapi::group::UnhealthyReplica;
  using InFlight = kubeapi::group::InFlight;

  [[nodiscard]] WallTime since(const Member& member, const Known* known) const;
  [[nodiscard]] std::optional<WallTime> podGoneSince(const Member& member,
                                                     const Known* known) const;
  [[nodiscard]] int endedPods(const Member& member, const Known* known) const;
  [[nodiscard]] Symbol nextRevision(const Member& member, const Known* known) const;
  [[nodiscard]] Symbol pendingUpdateRevision(const Member& member) const;
  [[nodiscard]] Symbol servedRevision(const Member& member) const;

  const kubeapi::StatefulGroup& group_;
  const WallTime now_;
  std::unordered_map<Symbol, const Known*> known_;    // by pod
  std::unordered_map<int, const InFlight*> updated_;  // by shard: the member being updated
  std::vector<std::pair<Symbol, ReplicaRanges>> served_;
};

// Returns when the group was last resumed or woken, or `now` if it is paused or hibernated.
// Unavailability before that time is not a failure.
WallTime awakeSince(const kubeapi::StatefulGroup& group, WallTime now);

// Returns whether the member was left out of the status because too many are unavailable, so that
// its history is unknown. A member that is being updated is never omitted, because its shard's
// status names it.
bool isOmitted(const Member& member, const kubeapi::StatefulGroup& group);

// The pod was available before the member became unavailable at that time.
bool hasServed(const Member& member, WallTime unavailable_since);

// Returns how much longer to wait before reusing the name of an evicted pod, or nullopt. The
// disruption controller tracks evicted pods by name. If a pod is recreated before the controller
// has seen the deletion, the new pod counts as evicted, which blocks other evictions for two
// minutes. Source: kube-controller-manager 1.36, pkg/controller/disruption, DeletionTimeout.
std::optional<base::Duration> recreationDelay(std::optional<WallTime> evicted, WallTime now);

}  // namespace stowage::statefulgroup
