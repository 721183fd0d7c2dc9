#include "statefulgroup/reconcile/min_available_times.h"

#include <algorithm>
#include <chrono>
#include <optional>

#include "statefulgroup/plan/disruption.h"
#include "statefulgroup/plan/plan_draft.h"
#include "statefulgroup/quorum.h"
#include "statefulgroup/status/group_status.h"
#include "statefulgroup/status/needed_voters.h"

namespace stowage::statefulgroup {

using kubeapi::group::InFlight;
using kubeapi::group::ShardStatus;

namespace {

bool isOn(const Member& member, const std::optional<InFlight>& in_flight) {
  return in_flight && in_flight->ordinal == member.replica.ordinal;
}

// A member that the operator is scaling in does not count as missing. A surplus member that is
// drained or fails does.
bool isLeaving(const Member& member, const std::optional<InFlight>& in_flight) {
  if (member.wanted) return false;
  if (isTerminating(member))
    return member.operation && member.operation->kind == OperationKind::kScaleIn;
  return isOn(member, in_flight) && in_flight->operation == text(OperationKind::kScaleIn);
}

// The operator disrupts the member: it recreates the pod or restarts its containers. A resize
// disrupts nothing, a replacement follows a loss, and a member that was down before had another
// cause.
bool isDisrupted(const Member& member, const std::optional<InFlight>& in_flight) {
  if (!isOn(member, in_flight) || in_flight->down_before) return false;
  if (in_flight->operation == text(OperationKind::kInPlace))
    return member.hasPod() && !isTerminating(member) && member.phase != MemberPhase::kEnded;
  return in_flight->operation == text(OperationKind::kUpdate);
}

void addShard(const ShardView& shard, const kubeapi::group::Spec& spec,
              const std::optional<InFlight>& in_flight, MinAvailableTimes::States& states) {
  int voters = 0;
  bool missing = false;
  bool voluntary = true;
  for (const Member& member : shard.members) {
    // The minimum is that of all existing members: one that is to leave counts until it has left.
    if (!member.voter || (!member.wanted && !member.hasPod())) continue;
    voters += member.wanted ? 1 : 0;
    if (member.available() || isLeaving(member, in_flight)) continue;
    missing = true;
    voluntary = voluntary && isDisrupted(member, in_flight);
  }
  // A voter has become an observer.
  if (voters < wantedVoters(spec)) {
    missing = true;
    voluntary = false;
  }
  // The operator starts no operation if the spec spares no voter, so the spec has changed since.
  if (minAvailableVoters(shard, spec) >= votersFor(shard, spec)) voluntary = false;
  const int spare = shard.availableVoters() - minAvailableVoters(shard, spec);
  if (!missing || spare > 0) return;
  const auto at = voluntary ? MinAvailableTimes::kAtVoluntary : MinAvailableTimes::kAtInvoluntary;
  const auto below =
      voluntary ? MinAvailableTimes::kBelowVoluntary : MinAvailableTimes::kBelowInvoluntary;
  states.at(spare == 0 ? at : below) = true;
}

}  // namespace

MinAvailableTimes::Seconds MinAvailableTimes::upTo(base::SteadyTime now, const Entry& entry) {
  Seconds seconds = entry.seconds;
  const double passed = base::inSeconds(now - entry.since);
  for (std::size_t i = 0; i < kStates; ++i) seconds.at(i) += entry.states.at(i) ? passed : 0;
  return seconds;
}

void MinAvailableTimes::record(const std::string& key, const States& states) {
  const base::SteadyTime now = clock_.now();
  const base::MutexLock lock(mutex_);
  Entry& entry = entries_[key];
  entry.seconds = upTo(now, entry);
  entry.states = states;
  entry.since = now;
}

void MinAvailableTimes::forget(const std::string& key) {
  const base::MutexLock lock(mutex_);
  entries_.erase(key);
}

std::map<std::string, MinAvailableTimes::Seconds> MinAvailableTimes::read() const {
  const base::SteadyTime now = clock_.now();
  const base::MutexLock lock(mutex_);
  std::map<std::string, Seconds> all;
  for (const auto& [key, entry] : entries_) all.emplace(key, upTo(now, entry));
  return all;
}

MinAvailableTimes::States minAvailableStates(const ObservedGroup& view,
                                             const std::vector<ShardStatus>& shards) {
  MinAvailableTimes::States states{};
  const kubeapi::StatefulGroup& group = *view.observed.group;
  const GroupMode mode = modeOf(group);
  if (mode == GroupMode::kHibernated || mode == GroupMode::kStopping || !wasFormed(group))
    return states;
  for (const ShardView& shard : view.shards) {
    if (!shard.wanted || isFormingShard(shard, view.observed)) continue;
    const auto status = std::find_if(shards.begin(), shards.end(), [&](const ShardStatus& one) {
      return one.index == shard.index;
    });
    addShard(shard, group.spec, status == shards.end() ? std::nullopt : status->in_flight, states);
  }
  return states;
}

}  // namespace stowage::statefulgroup
