#include "statefulgroup/status/flights.h"

#include <algorithm>
#include <array>

#include "base/text.h"
#include "statefulgroup/status/group_status.h"

namespace stowage::statefulgroup {

using kubeapi::group::InFlight;
using kubeapi::group::ShardStatus;
using GroupStatus = kubeapi::group::Status;

namespace {

constexpr base::Duration kMaxDuration = std::chrono::hours(24 * 365);

constexpr std::array kKinds = {OperationKind::kUpdate, OperationKind::kScaleIn,
                               OperationKind::kInPlace, OperationKind::kResize,
                               OperationKind::kReplace};

const Member* memberAt(const ShardView& shard, int ordinal) {
  const auto found =
      std::find_if(shard.members.begin(), shard.members.end(),
                   [&](const Member& member) { return member.replica.ordinal == ordinal; });
  return found == shard.members.end() ? nullptr : &*found;
}

const ShardStatus* shardIn(const GroupStatus& status, int index) {
  const auto found = std::find_if(status.shards.begin(), status.shards.end(),
                                  [&](const ShardStatus& one) { return one.index == index; });
  return found == status.shards.end() ? nullptr : &*found;
}

// The start is clamped, because another clock may be ahead and users can edit the status.
base::Duration passedSince(WallTime start, WallTime now) {
  return now - std::clamp(start, now - kMaxDuration, now);
}

bool isBack(const Member& member) { return member.available() && member.settled(); }

// When a member gets a new pod, the record is deleted with the old one. Records of other operations
// stay on their pods until the end.
bool isStillInProgress(const InFlight& in_flight, const ShardView& shard) {
  const auto kind = kindOf(in_flight);
  if (kind != OperationKind::kUpdate && kind != OperationKind::kReplace) return false;
  const Member* member = memberAt(shard, in_flight.ordinal);
  if (member == nullptr || !member->wanted || isBack(*member)) return false;
  // Otherwise the record was removed from the pod: the operation is not wanted any more.
  const bool same = member->hasPod() && member->pod->meta.uid == in_flight.pod_uid;
  return kind == OperationKind::kReplace || !same || member->phase == MemberPhase::kTerminating;
}

// The status has whole seconds.
bool isSame(const InFlight& a, const InFlight& b) {
  const auto start = [](const InFlight& in_flight) {
    return in_flight.start_time ? base::formatTime(*in_flight.start_time) : std::string();
  };
  return a.ordinal == b.ordinal && a.operation == b.operation && start(a) == start(b);
}

bool succeeded(const InFlight& in_flight, OperationKind kind, const ObservedGroup& view,
               int index) {
  const auto shard = std::find_if(view.shards.begin(), view.shards.end(),
                                  [&](const ShardView& one) { return one.index == index; });
  const Member* member = shard == view.shards.end() ? nullptr : memberAt(*shard, in_flight.ordinal);
  if (kind == OperationKind::kScaleIn) return member == nullptr || !member->hasPod();
  return member != nullptr && isBack(*member) &&
         (in_flight.revision.empty() || member->revisions.pod == in_flight.revision);
}

}  // namespace

std::optional<OperationKind> kindOf(const InFlight& in_flight) {
  for (const OperationKind kind : kKinds) {
    if (in_flight.operation == text(kind)) return kind;
  }
  return std::nullopt;
}

InFlight operationInProgress(Replica replica, const Operation& operation, const Symbol& pod_uid) {
  return {replica.ordinal, std::string(text(operation.kind)),
          pod_uid,         operation.revision,
          operation.start, operation.down_before};
}

std::optional<InFlight> operationInProgress(const StatusInput& input, std::size_t i) {
  const ShardView& shard = input.view.shards[i];
  std::optional<InFlight> begun = i < input.begun.size() ? input.begun[i] : std::nullopt;
  for (const Member& member : shard.members) {
    if (!member.operation) continue;
    // The pod was just deleted, with another record than the observed one.
    if (begun && begun->ordinal == member.replica.ordinal &&
        kindOf(*begun) == OperationKind::kUpdate)
      return begun;
    return operationInProgress(member.replica, *member.operation, member.pod->meta.uid);
  }
  const ShardStatus* before = shardIn(input.view.observed.group->status, shard.index);
  std::optional<InFlight> known = before == nullptr ? std::nullopt : before->in_flight;
  if (known && !isStillInProgress(*known, shard)) known.reset();
  // A replacement that has to wait begins again in each reconcile.
  if (begun && known && begun->ordinal == known->ordinal && begun->operation == known->operation)
    return known;
  return begun ? begun : known;
}

bool isReplacement(const std::optional<InFlight>& in_flight) {
  return in_flight && in_flight->operation == text(OperationKind::kReplace);
}

std::vector<EndedOperation> endedOperations(const GroupStatus& before, const GroupStatus& after,
                                            const ObservedGroup& view) {
  std::vector<EndedOperation> ended;
  for (const ShardStatus& shard : before.shards) {
    if (!shard.in_flight || !shard.in_flight->start_time) continue;
    const InFlight& in_flight = *shard.in_flight;
    const auto kind = kindOf(in_flight);
    const ShardStatus* now = shardIn(after, shard.index);
    if (!kind || (now != nullptr && now->in_flight && isSame(*now->in_flight, in_flight))) continue;
    ended.push_back({*kind, succeeded(in_flight, *kind, view, shard.index),
                     passedSince(*in_flight.start_time, view.now)});
  }
  return ended;
}

std::optional<EndedExpansion> endedExpansion(const GroupStatus& before, const GroupStatus& after,
                                             WallTime now) {
  const kubeapi::Condition* was = kubeapi::findCondition(before.conditions, "StorageResizing");
  const kubeapi::Condition* is = kubeapi::findCondition(after.conditions, "StorageResizing");
  if (was == nullptr || was->status != "True" || !was->last_transition_time || is == nullptr ||
      is->status == "True")
    return std::nullopt;
  return EndedExpansion{is->reason == "Idle", passedSince(*was->last_transition_time, now)};
}

}  // namespace stowage::statefulgroup
