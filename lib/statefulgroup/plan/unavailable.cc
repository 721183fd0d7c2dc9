#include "statefulgroup/plan/unavailable.h"

#include <algorithm>
#include <optional>

namespace stowage::statefulgroup {

namespace {

// By how much the clocks of nodes, of the API server and of the operator may differ.
constexpr base::Duration kSkew = std::chrono::seconds(10);

// The disruption controller normally reacts at once, so waiting longer than this does not help.
constexpr base::Duration kEvictionObserveTimeout = std::chrono::seconds(5);

std::optional<WallTime> unreadySince(const Member& member) {
  if (!member.wanted) return std::nullopt;
  const bool pending = member.phase == MemberPhase::kPending;
  if (!pending && member.phase != MemberPhase::kStarting) return std::nullopt;
  // A pod is pending again after its node was restarted.
  const kubeapi::Condition* ready = kubeapi::findCondition(member.pod->conditions, "Ready");
  if (ready == nullptr || !ready->last_transition_time)
    return pending ? member.pod->meta.creation_time : std::nullopt;
  return std::max(*ready->last_transition_time,
                  member.pod->meta.creation_time.value_or(*ready->last_transition_time));
}

bool isUpdate(const std::optional<Operation>& operation) {
  return operation && operation->kind == OperationKind::kUpdate;
}

}  // namespace

UnavailableMembers::UnavailableMembers(const kubeapi::StatefulGroup& group, WallTime now)
    : group_(group), now_(now) {
  for (const Known& one : group.status.unhealthy_replicas) known_.emplace(one.pod, &one);
  for (const auto& one : group.status.served_revisions)
    served_.emplace_back(one.revision, ReplicaRanges(one.replicas));
  for (const auto& shard : group.status.shards) {
    if (shard.in_flight && shard.in_flight->operation == text(OperationKind::kUpdate))
      updated_.emplace(shard.index, &*shard.in_flight);
  }
}

void UnavailableMembers::recall(Member& member, const Symbol& pod) const {
  const auto found = known_.find(pod);
  const Known* known = found == known_.end() ? nullptr : found->second;
  member.history.listed = known != nullptr;
  member.history.unavailable_since = since(member, known);
  member.revisions.served = servedRevision(member);
  member.revisions.next = nextRevision(member, known);
  member.history.pod_gone_since = podGoneSince(member, known);
  member.history.ended_pods = endedPods(member, known);
  member.history.deleted_for_update =
      isUpdate(member.operation) || !pendingUpdateRevision(member).empty();
}

WallTime UnavailableMembers::since(const Member& member, const Known* known) const {
  std::optional<WallTime> since;
  if (known != nullptr) since = known->since;
  if (!since) since = unreadySince(member);
  // Other clocks may be ahead.
  return std::min(since.value_or(now_), now_);
}

// Returns the revision to which the status says the member is being updated, if any.
Symbol UnavailableMembers::pendingUpdateRevision(const Member& member) const {
  const auto found = updated_.find(member.replica.shard);
  if (found != updated_.end() && found->second->ordinal == member.replica.ordinal)
    return found->second->revision;
  return {};
}

Symbol UnavailableMembers::servedRevision(const Member& member) const {
  if (member.available() && member.settled()) return member.revisions.pod;
  for (const auto& [revision, replicas] : served_) {
    if (replicas.contains(member.replica)) return revision;
  }
  return {};
}

Symbol UnavailableMembers::nextRevision(const Member& member, const Known* known) const {
  if (hasUndeletedPod(member)) return member.revisions.pod;
  if (isUpdate(member.operation)) return member.operation->revision;
  if (known != nullptr) return known->revision;
  if (member.hasPod()) return member.revisions.pod;
  const Symbol taken = pendingUpdateRevision(member);
  return taken.empty() ? member.revisions.served : taken;
}

// Returns when an unavailable member's previous pod disappeared, which is the earliest time at
// which the next pod could start. `known` has the phase from the last reconcile. Ended pods need no
// time to stop, so a series of them counts from the first.
std::optional<WallTime> UnavailableMembers::podGoneSince(const Member& member,
                                                         const Known* known) const {
  const auto before = known == nullptr ? std::nullopt : known->pod_gone_since;
  if (member.hasPod()) return before;
  // An earlier operator wrote no such time, and an older CustomResourceDefinition drops it.
  if (known != nullptr && !before && known->reason == text(MemberPhase::kAbsent))
    return std::min(known->since.value_or(now_), now_);
  const bool same = before && (known->reason == text(MemberPhase::kAbsent) ||
                               known->reason == text(MemberPhase::kEnded));
  return same ? std::min(*before, now_) : now_;
}

int UnavailableMembers::endedPods(const Member& member, const Known* known) const {
  const bool ended = member.phase == MemberPhase::kEnded;
  if (known != nullptr)
    return known->ended_pods + (ended && known->reason != text(MemberPhase::kEnded) ? 1 : 0);
  // The status lists only some of many unavailable members: assume that a few pods have ended.
  constexpr int kUnknown = 3;
  if (ended && group_.status.unhealthy_replicas_omitted > 0) return kUnknown;
  return ended ? 1 : 0;
}

WallTime awakeSince(const kubeapi::StatefulGroup& group, WallTime now) {
  WallTime since{};
  for (const char* rest : {"Hibernated", "Paused"}) {
    const kubeapi::Condition* condition = kubeapi::findCondition(group.status.conditions, rest);
    if (condition == nullptr) continue;
    if (condition->status == "True") return now;
    since = std::max(since, condition->last_transition_time.value_or(since));
  }
  return since;
}

bool isOmitted(const Member& member, const kubeapi::StatefulGroup& group) {
  return !member.history.listed && !member.history.deleted_for_update &&
         group.status.unhealthy_replicas_omitted > 0;
}

bool hasServed(const Member& member, WallTime unavailable_since) {
  return member.hasPod() && !(member.pod->meta.creation_time &&
                              unavailable_since <= *member.pod->meta.creation_time + kSkew);
}

bool Member::hasServed() const {
  return statefulgroup::hasServed(*this, history.unavailable_since);
}

std::optional<base::Duration> recreationDelay(std::optional<WallTime> evicted, WallTime now) {
  if (!evicted) return std::nullopt;
  const base::Duration since = now - *evicted;
  // Ignore a time far in the future, so that a wrong clock cannot cause a long wait.
  if (since >= kEvictionObserveTimeout || since <= -kEvictionObserveTimeout) return std::nullopt;
  return kEvictionObserveTimeout - since;
}

}  // namespace stowage::statefulgroup
