#include "scheduling/cycle/gang_holds.h"

#include <algorithm>
#include <memory>
#include <ranges>
#include <utility>

#include "scheduling/algorithm/gangs/gang_checks.h"
#include "scheduling/cache/pod_marks.h"
#include "scheduling/queue/replacements.h"

namespace stowage::scheduling {
namespace {

using HoldReason = GangHold::Reason;

// Reservations are checked periodically, because their nodes may be cordoned or filled without any
// change of the gang.
constexpr base::Duration kHoldCheckPeriod = std::chrono::seconds(10);

// A ReplicaSet replaces a pod at once. If it does not, it is scaled down, as in a rollout.
constexpr base::Duration kReplicaSetDelay = std::chrono::seconds(15);

constexpr base::Duration kLongWait = std::chrono::minutes(10);

// Returns how long all members have been unschedulable. It reads their conditions, so that the time
// under an earlier leader counts.
base::Duration unschedulableFor(const Gang& gang, base::WallTime now) {
  static const Symbol scheduled("PodScheduled");
  base::WallTime since{};
  for (const auto& [uid, pod] : gang.members) {
    const kubeapi::Condition* condition = kubeapi::findCondition(pod->status.conditions, scheduled);
    if (condition == nullptr || condition->reason != "Unschedulable") return {};
    since = std::max(since, condition->last_transition_time.value_or(now));
  }
  return std::clamp<base::Duration>(now - since, {}, std::chrono::hours(24));
}

bool anyClaimsIn(const std::vector<std::pair<kubeapi::PodPtr, Symbol>>& members) {
  return std::ranges::any_of(members,
                             [](const auto& each) { return hasResourceClaims(*each.first); });
}

}  // namespace

ProfileRunner* profileOfGang(const Context& context, const Gang& gang) {
  if (gang.members.empty()) return nullptr;
  const auto number =
      profileNumberOf(context.profiles, context.options, *gang.members.begin()->second);
  return number ? context.profiles[*number].get() : nullptr;
}

void GangHolds::refreshAt(const GangKey& key, base::SteadyTime due) {
  const auto at = due_.try_emplace(key, due).first;
  at->second = std::min(at->second, due);
  next_due_ = std::min(next_due_, due);
}

void GangHolds::changed(const GangKey& key) {
  const Gang* gang = context_.cache.gangs().find(key);
  const base::SteadyTime now = context_.clock.now();
  if (gang == nullptr || gang->members.empty()) {
    room_.release(key);
    states_.erase(key);
    due_.erase(key);
    awaiting_.erase(key);
    if (first_ != key) return;
    first_.reset();
    first_due_ = now;
    return;
  }
  State& state = states_[key];
  if (gang->started() || gang->bound == 0) state.lost.clear();
  refreshAt(key, now);
}

void GangHolds::losing(const Gang& gang, const kubeapi::PodPtr& member) {
  std::vector<kubeapi::PodPtr>& lost = states_[gang.key].lost;
  if (lost.size() >= gang.spec.min_count) lost.erase(lost.begin());
  lost.push_back(member);
}

void GangHolds::onPodLeft(const kubeapi::Pod& pod) {
  if (states_.empty()) return;
  const base::SteadyTime now = context_.clock.now();
  if (const auto key = gangKeyOf(pod); key && states_.contains(*key)) refreshAt(*key, now);
  for (const GangKey& key : awaiting_) refreshAt(key, now);
}

void GangHolds::tried(const Gang& gang, Tried result) {
  State& state = states_[gang.key];
  const base::SteadyTime now = context_.clock.now();
  state.placed_here |= result == Tried::kPlaced;
  if (result == Tried::kLacksRoom && state.lacks_room_since) return;
  refreshAt(gang.key, now);
  state.lacks_room_since.reset();
  if (result != Tried::kLacksRoom) return;
  state.lacks_room_since = now - unschedulableFor(gang, context_.clock.wallNow());
  state.priority = priorityOf(gang);
  state.created = base::WallTime::max();
  for (const auto& [uid, pod] : gang.members)
    state.created =
        std::min(state.created, pod->meta.creation_time.value_or(base::WallTime::max()));
}

bool GangHolds::mayStarve(const Gang& gang) const {
  const auto state = states_.find(gang.key);
  if (settings().hold_for_first_after > base::Duration::zero() || gang.bound > 0 ||
      state == states_.end())
    return false;
  const base::SteadyTime now = context_.clock.now();
  if (now - state->second.lacks_room_since.value_or(now) < kLongWait) return false;
  const std::vector<kubeapi::PodPtr> waiting = waitingPods(gang);
  Amounts wanted;
  for (const auto& pod : waiting | std::views::take(gang.spec.min_count))
    add(wanted, requestsOf(*pod));
  if (wanted.empty() || hasOversizedMember(gang)) return false;
  GangRoom sums(cluster_, gang, wanted);
  return sums.lacking({}, GangRoom::Without::kWorkloads).empty();
}

void GangHolds::giveUp(const GangKey& key) {
  states_[key].phase = Phase::kEvicted;
  room_.release(key);
}

void GangHolds::refresh() {
  const base::SteadyTime now = context_.clock.now();
  if (next_due_ <= now) {
    next_due_ = base::SteadyTime::max();
    for (const auto& [key, due] : std::exchange(due_, {})) {
      if (due > now) {
        refreshAt(key, due);
      } else {
        refresh(*context_.cache.gangs().find(key), states_[key]);
      }
    }
  }
  if (first_due_ <= now) chooseFirst();
}

void GangHolds::refresh(const Gang& gang, State& state) {
  const base::SteadyTime now = context_.clock.now();
  const bool may_hold = settings().hold_timeout > base::Duration::zero() && gang.known() &&
                        gang.spec.refusal.empty() && profileOfGang(context_, gang) != nullptr;
  const auto placed = may_hold && (gang.bound > 0 || state.placed_here)
                          ? placedMembers(context_.cache, gang)
                          : std::vector<kubeapi::PodPtr>();
  bool holds = false;
  if (placed.empty()) {
    if (!may_hold || isIncomplete(gang)) state.lacks_room_since.reset();
    if (first_ != gang.key) state.plan.reset();
    state.placed_here = state.has_had_min_resources = false;
    state.started_at.reset();
    state.phase = Phase::kPending;
    holds = first_ == gang.key && holdForFirst(gang, state);
    if (!holds && state.lacks_room_since &&
        settings().hold_for_first_after > base::Duration::zero())
      first_due_ = now;
  } else if (placed.size() + gang.completed < gang.spec.min_count) {
    // A simulation does not know since when a member is missing.
    holds = !context_.options.simulated && holdForMissing(gang, state, placed);
  } else {
    state.plan.reset();
    state.plans_after = {};
    state.phase = Phase::kRunning;
    holds =
        (state.placed_here || !context_.options.simulated) && holdMinResources(gang, state, placed);
  }
  if (first_ == gang.key && (!holds || !placed.empty())) {
    first_.reset();
    first_due_ = now;
  }
  awaiting_.erase(gang.key);
  if (holds) {
    if (state.plan && !state.plan->awaited.empty()) awaiting_.insert(gang.key);
    refreshAt(gang.key, now + kHoldCheckPeriod);
  } else {
    room_.release(gang.key);
  }
}

bool GangHolds::holdMinResources(const Gang& gang, State& state,
                                 const std::vector<kubeapi::PodPtr>& placed) {
  // A gang that has reached minResources once may scale down, and then gets no new reservation.
  if (state.has_had_min_resources || gang.completed > 0 || gang.spec.min_resources.empty())
    return false;
  const base::SteadyTime now = context_.clock.now();
  if (!state.started_at) {
    // The gang may have started under an earlier leader.
    base::WallTime first = context_.clock.wallNow();
    for (const auto& pod : placed) first = std::min(first, pod->status.start_time.value_or(first));
    state.started_at =
        now - std::min<base::Duration>(context_.clock.wallNow() - first, settings().hold_timeout);
  }
  const base::SteadyTime until = *state.started_at + settings().hold_timeout;
  Amounts rest = minResourcesOf(gang);
  for (const auto& pod : placed) subtract(rest, requestsOf(*pod));
  state.has_had_min_resources = rest.empty();
  if (rest.empty() || now >= until || hasOversizedMember(gang)) return false;
  Symbol domain;
  const CachedPod* member = context_.cache.find(placed.front()->meta.uid);
  if (member != nullptr && member->node->node != nullptr) {
    if (const Symbol* value = member->node->node->meta.labels.find(gang.spec.topology_key))
      domain = *value;
  }
  AmountsByNode room;
  if (!addMinResources(gang, rest, domain, room)) return false;
  room_.set(gang, HoldReason::kMinResources, room, false);
  refreshAt(gang.key, until);
  return true;
}

bool GangHolds::holdForMissing(const Gang& gang, State& state,
                               const std::vector<kubeapi::PodPtr>& placed) {
  const base::SteadyTime now = context_.clock.now();
  if (state.phase == Phase::kEvicted) return false;
  if (std::exchange(state.phase, Phase::kBelowMinimum) != Phase::kBelowMinimum) {
    state.below_since = now;
    state.plan.reset();
  }
  const base::SteadyTime until = state.below_since + settings().hold_timeout;
  if (now >= until || gang.is_scaled_down) return false;
  if (gang.members.size() == placed.size() && gang.creators.size() == 1 &&
      gang.creators.begin()->first.view().starts_with("ReplicaSet/")) {
    if (now >= state.below_since + kReplicaSetDelay) return false;
    refreshAt(gang.key, state.below_since + kReplicaSetDelay);
  }
  const std::size_t missing = gang.spec.min_count - placed.size() - gang.completed;
  const Plan former = roomOfLostMembers(state, missing);
  if (state.plan && (former.members.size() == missing || state.plan->members.size() != missing ||
                     !isUsable(*state.plan)))
    state.plan.reset();
  if (!state.plan && former.members.size() < missing && now >= state.plans_after) {
    std::vector<kubeapi::PodPtr> pods = waitingPods(gang);
    // If enough pending members exist and have not failed yet, they are tried next and need no
    // plan.
    const bool needs_plan = pods.size() < missing || state.lacks_room_since;
    for (const auto& pod : state.lost | std::views::reverse) {
      if (pods.size() < missing) pods.push_back(likelyReplacementOf(*pod, pods.size()));
    }
    // A new leader does not know the lost members, so it copies the placed ones. Each is copied
    // only once, so that a huge minimum in an annotation cannot reserve the whole cluster.
    for (const auto& pod : placed) {
      if (pods.size() < missing) pods.push_back(likelyReplacementOf(*pod, pods.size()));
    }
    if (needs_plan && pods.size() >= missing && !gang.creators.empty()) {
      pods.resize(missing);
      if (makePlan(gang, state, pods) == Planned::kLater) refreshAt(gang.key, laterPlan());
    }
  }
  improvePlan(gang, state);
  const Plan& plan = state.plan ? *state.plan : former;
  room_.set(gang, HoldReason::kBelowMinimum, amountsOf(plan), anyClaimsIn(plan.members));
  refreshAt(gang.key, until);
  return true;
}

bool GangHolds::holdForFirst(const Gang& gang, State& state) {
  const base::SteadyTime now = context_.clock.now();
  if (!state.lacks_room_since || settings().hold_for_first_after == base::Duration::zero())
    return false;
  if (now >= first_until_) {
    // The reservation has timed out. Pause, so that the pods that it blocked can be scheduled.
    state.plans_after = now + settings().hold_timeout;
    first_pause_until_ =
        now + std::max(settings().hold_for_first_after, context_.options.pod_max_backoff);
    return false;
  }
  const auto is_member = [&](const auto& each) {
    return gang.members.contains(each.first->meta.uid);
  };
  improvePlan(gang, state);
  if (!state.plan || !isUsable(*state.plan) ||
      !std::ranges::all_of(state.plan->members, is_member)) {
    room_.release(gang.key);
    const Planned planned = makePlan(gang, state, waitingPods(gang));
    if (planned == Planned::kLater) refreshAt(gang.key, laterPlan());
    if (planned != Planned::kYes || !state.plan) return planned == Planned::kLater;
  }
  AmountsByNode room = amountsOf(*state.plan);
  Amounts rest = minResourcesOf(gang);
  for (const auto& [pod, node] : state.plan->members) subtract(rest, requestsOf(*pod));
  if (!rest.empty()) addMinResources(gang, rest, state.plan->domain, room);
  room_.set(gang, HoldReason::kFirstInQueue, room, anyClaimsIn(state.plan->members));
  refreshAt(gang.key, first_until_);
  return true;
}

// Chooses the one pending gang that may reserve nodes. Among those that have waited long enough, it
// is the oldest of the highest priority. Only a higher priority displaces the current choice.
void GangHolds::chooseFirst() {
  first_due_ = base::SteadyTime::max();
  if (settings().hold_for_first_after == base::Duration::zero() || context_.options.simulated)
    return;
  const base::SteadyTime now = context_.clock.now();
  std::vector<std::tuple<std::int64_t, base::WallTime, base::SteadyTime, GangKey>> waiting;
  for (const auto& [key, state] : states_) {
    if (!state.lacks_room_since || state.phase != Phase::kPending || first_ == key ||
        (first_ && state.priority <= states_.at(*first_).priority) ||
        context_.cache.gangs().find(key)->bound > 0)
      continue;
    const base::SteadyTime due =
        std::max({*state.lacks_room_since + settings().hold_for_first_after, state.plans_after,
                  first_pause_until_});
    if (due > now) {
      first_due_ = std::min(first_due_, due);
    } else {
      waiting.emplace_back(-std::int64_t{state.priority}, state.created, *state.lacks_room_since,
                           key);
    }
  }
  std::ranges::sort(waiting);
  for (const auto& each : waiting) {
    const auto& key = std::get<GangKey>(each);
    const Gang& gang = *context_.cache.gangs().find(key);
    State& state = states_.at(key);
    const Planned planned = makePlan(gang, state, waitingPods(gang));
    if (planned == Planned::kNo) {
      first_due_ = std::min(first_due_, state.plans_after);
      continue;
    }
    if (planned == Planned::kLater) {
      first_due_ = std::min(first_due_, laterPlan());
      return;
    }
    if (first_) room_.release(*first_);
    first_ = key;
    first_until_ = now + settings().hold_timeout;
    return refresh(gang, state);
  }
}

}  // namespace stowage::scheduling
