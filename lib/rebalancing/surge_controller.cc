#include "rebalancing/surge_controller.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/text.h"
#include "rebalancing/eviction_holds.h"
#include "rebalancing/surge_capacity.h"

namespace stowage::rebalancing {
namespace {

using planning::ReleaseCause;
using planning::ReleaseRefusal;

// Blocking pods are checked this often, unless the summary changes.
constexpr base::Duration kRecheckInterval = std::chrono::seconds(5);
// If capacity is scarce, a release waits until the upgrade has been quiet for this long. Evicted
// pods then get the capacity first. A drain waits longer, because its move cannot be undone.
constexpr base::Duration kQuietTimeForCordons = std::chrono::seconds(30);
constexpr base::Duration kQuietTimeForDrains = std::chrono::minutes(2);
// A large cluster is never quiet, and its drains must finish, too.
constexpr base::Duration kMaxYieldTime = std::chrono::minutes(3);
// If the other pods of a node are still there after this time, a drain has not selected them.
constexpr base::Duration kWaitForNeighbours = std::chrono::minutes(8);
// Events expire after an hour, and the kubectl plugin reads them.
constexpr base::Duration kEventRefresh = std::chrono::minutes(30);

}  // namespace

bool SurgeController::isDue(const config::StartFirstConfig& settings) {
  has_released_held_pods_ = false;
  DrainSummary summary = context_.cluster.drainSummary();
  signs_.observe(summary, context_.clock.wallNow());
  if (summary != summary_) next_reconcile_ = {};
  summary_ = std::move(summary);
  if (summary_.has_released || !releaser_.sent().empty()) return true;
  const bool has_work = summary_.has_annotated || !pods_.empty() ||
                        (settings.enabled && !summary_.cordoned_nodes.empty());
  return has_work && context_.clock.now() >= next_reconcile_;
}

// ---- observing ----

SurgeController::PodState& SurgeController::stateOf(const kubeapi::PodPtr& pod) {
  PodState& state = pods_[pod->meta.uid];
  state.pod = pod;
  return state;
}

// One surge pod lets a drain evict any pod of the Deployment, not only the released one.
bool SurgeController::servesDrain(const MoveRules& rules, const ReleasedPod& released) const {
  const auto is_draining = [&](const kubeapi::PodPtr& pod) {
    return signs_.isDraining(pod->spec.node_name);
  };
  return is_draining(released.pod) ||
         std::ranges::any_of(rules.workloads().podsOf(released.workload.key), is_draining);
}

bool SurgeController::hasNoEvictor(const MoveRules& rules, const ReleasedPod& released) const {
  const auto has_none = [&](const kubeapi::PodPtr& pod) { return signs_.hasNoEvictor(*pod); };
  return signs_.knowsAllDrains() && has_none(released.pod) &&
         std::ranges::all_of(rules.workloads().podsOf(released.workload.key), has_none);
}

void SurgeController::track(const MoveRules& rules, std::vector<ReleasedPod>& all) {
  for (auto entry = pods_.begin(); entry != pods_.end();) {
    PodState& state = entry->second;
    const kubeapi::PodPtr pod = rules.current(*state.pod);
    const bool is_released = pod != nullptr && snapshot::releaseOf(*pod);
    if (!is_released) state.released_since = state.ready_since = state.undo_since = std::nullopt;
    const bool is_cordoned = pod != nullptr && rules.config().start_first.enabled &&
                             summary_.cordoned_nodes.contains(pod->spec.node_name);
    entry = is_released || is_cordoned ? std::next(entry) : pods_.erase(entry);
  }
  std::erase_if(last_turn_by_node_,
                [&](const auto& entry) { return !summary_.cordoned_nodes.contains(entry.first); });
  for (ReleasedPod& each : all) {
    PodState& state = stateOf(each.pod);
    // The annotation is read only once, because the pod's owner can edit it.
    if (!state.released_since)
      state.released_since = std::clamp(each.release.since, base::WallTime(), now_);
    each.release.since = *state.released_since;
    if (const auto& evicted = each.release.last_eviction)
      signs_.restoreEviction(each.pod->spec.node_name, *evicted);
    state.ready_since =
        each.is_replaced ? std::optional(state.ready_since.value_or(now_)) : std::nullopt;
  }
}

void SurgeController::findCompetitors(const MoveRules& rules, std::span<const ReleasedPod> all,
                                      std::span<const BlockingPod> blocking) {
  std::set<Symbol> namespaces;
  std::set<Symbol> sets_of_drains;
  std::set<Symbol> sets_of_cordons;
  std::vector<kubeapi::PodPtr> for_drains;
  std::vector<kubeapi::PodPtr> for_cordons;
  for (const BlockingPod& each : blocking) namespaces.insert(each.pod->meta.ns);
  for (const ReleasedPod& each : all) {
    const bool is_draining = !each.isForDrain() || servesDrain(rules, each);
    namespaces.insert(each.pod->meta.ns);
    (is_draining ? sets_of_drains : sets_of_cordons).insert(each.release.replica_set.uid);
    if (each.isForDrain() && each.surge != nullptr && !isHeld(*each.pod, now_))
      (is_draining ? for_drains : for_cordons).push_back(each.surge);
  }
  shortages_.observe(rules, namespaces, sets_of_cordons, sets_of_drains);

  // Most clusters have pods that never fit. They must not cost a simulation in every step.
  std::vector<kubeapi::PodPtr> compared = for_drains;
  std::ranges::copy(for_cordons, std::back_inserter(compared));
  if (compared.empty()) return in_the_way_.clear();
  std::ranges::copy_if(rules.podsOn({}), std::back_inserter(compared),
                       [](const auto& pod) { return isWaitingForCapacity(*pod); });
  if (compared == compared_pods_ && now_ < compared_at_ + kDrainRetry) return;
  compared_pods_ = std::move(compared);
  compared_at_ = now_;
  in_the_way_ = surgePodsInTheWay(rules, for_drains, for_cordons);
}

// ---- starting turns ----

// Without the webhook, the replacement of a held pod would already exist. So its surge pod neither
// waits for a turn nor leaves capacity to other pods.
void SurgeController::releaseHeld(const MoveRules& rules) {
  SurgeCapacity capacity(rules, signs_);
  for (const kubeapi::PodPtr& pod : heldPodsToRelease(rules)) {
    if (releaser_.sent().contains(pod->meta.uid)) continue;
    // The deadline is running, so a conflict is retried in the next step.
    next_reconcile_ = {};
    if (!releaser_.mayWrite()) return;
    if (const std::string* message = releaser_.refusalOf(*pod)) {
      recordNotReleased(pod, {ReleaseCause::kRefused, *message});
    } else if (const auto refusal = capacity.whyWouldPreempt(pod)) {
      recordNotReleased(pod, *refusal);
    } else if (releaser_.release(rules, pod, signs_)) {
      last_release_ = now_;
      has_released_held_pods_ = true;
    }
  }
}

// The pods of a draining node go together, so that its drain can finish. Cordoned nodes get one pod
// each, because a single eviction reveals a drain. The newest cordon is the likeliest one.
void SurgeController::sortByTurn(std::vector<BlockingPod>& blocking) {
  std::ranges::stable_sort(blocking, {},
                           [&](const BlockingPod& each) { return stateOf(each.pod).last_turn; });
  std::map<Symbol, int> pods_by_node;
  std::map<Symbol, std::tuple<int, base::WallTime, base::Duration>> ranks;
  for (const BlockingPod& each : blocking) {
    const Symbol& node = each.pod->spec.node_name;
    if (!each.refusal && !signs_.isDraining(node))
      ranks[each.pod->meta.uid] = {++pods_by_node[node], last_turn_by_node_[node],
                                   signs_.cordonAge(node)};
  }
  std::ranges::stable_sort(blocking, {},
                           [&](const BlockingPod& each) { return ranks[each.pod->meta.uid]; });
}

std::optional<ReleaseRefusal> SurgeController::whyWaits(const MoveRules& rules,
                                                        const kubeapi::PodPtr& pod,
                                                        SurgeCapacity& capacity) {
  PodState& state = stateOf(pod);
  const bool is_draining = signs_.isDraining(pod->spec.node_name);
  // If the replica count has fallen again, the scale-ups were due to load.
  if (rules.workloadOf(*pod).size() < state.scaled_up_to) state.scale_ups = 0;
  if (state.scale_ups > (is_draining ? 2 : 1))
    return ReleaseRefusal{ReleaseCause::kAutoscaler,
                          "its Deployment was scaled up during several surges; change its budget "
                          "so that it can spare a pod"};
  if (auto refusal = capacity.whyWouldPreempt(pod)) return refusal;
  // The prediction cannot count a surge pod that has not been scheduled yet.
  if (surgeMayPreempt(rules, *pod) &&
      (!releaser_.sent().empty() || now_ < last_release_ + kRecheckInterval))
    return ReleaseRefusal{ReleaseCause::kWaiting, "another new pod is being scheduled"};
  const Symbol& node = pod->spec.node_name;
  const base::WallTime last_progress =
      std::max({now_ - signs_.cordonAge(node), state.last_turn,
                signs_.lastEviction(node).value_or(base::WallTime())});
  const bool displaces = capacity.displacesNeighbours(pod);
  if (displaces && now_ < last_progress + kWaitForNeighbours)
    return ReleaseRefusal{
        ReleaseCause::kWaiting,
        "the other pods of its node need the free capacity; add a node, or wait until " +
            base::formatTime(last_progress + kWaitForNeighbours)};
  state.is_scarce = displaces || capacity.isScarce(pod);
  std::string competitor;
  if (const auto* shortage = shortages_.recentIn(pod->meta.ns, is_draining)) {
    competitor = shortage->controller + " lacks a pod, and may need the quota";
  } else if (state.is_scarce &&
             signs_.quietTime() < (is_draining ? kQuietTimeForDrains : kQuietTimeForCordons)) {
    competitor = "capacity is scarce, and pods that a drain can evict get it first";
  }
  state.has_yielded_enough = now_ - state.yields_since.value_or(now_) >= kMaxYieldTime;
  if (competitor.empty() || state.has_yielded_enough) return std::nullopt;
  if (!state.yields_since) state.yields_since = now_;
  return ReleaseRefusal{ReleaseCause::kWaiting, std::move(competitor)};
}

// Removes the pods that no longer block from `blocking`.
SurgeController::Queue SurgeController::releaseBlocking(const MoveRules& rules,
                                                        std::span<const ReleasedPod> all,
                                                        std::vector<BlockingPod>& blocking) {
  const int limit = rules.config().start_first.max_starting_pods;
  int starting = 0;
  int for_cordons = 0;
  std::set<std::string> surging;
  const auto count_release = [&](const kubeapi::Pod& pod) {
    surging.insert(workloadKeyOf(pod));
    if (isHeld(pod, now_)) return;
    ++starting;
    for_cordons += signs_.isDraining(pod.spec.node_name) ? 0 : 1;
  };
  for (const auto& [uid, sent] : releaser_.sent()) count_release(*sent.pod);
  for (const ReleasedPod& each : all) {
    // A pod that cannot be given back must not keep its turn from other tenants.
    if (!each.isForDrain() || isOverdue(each) || isHeld(*each.pod, now_)) continue;
    starting += each.is_replaced ? 0 : 1;
    for_cordons += servesDrain(rules, each) ? 0 : 1;
  }

  sortByTurn(blocking);
  std::set<std::string> queued_workloads;
  SurgeCapacity capacity(rules, signs_);
  Queue queue{.of_cordons = std::max(0, for_cordons - limit)};
  for (BlockingPod& each : blocking) {
    PodState& state = stateOf(each.pod);
    const Symbol& node = each.pod->spec.node_name;
    if (!each.refusal && now_ < state.refused_until) each.refusal = state.refusal;
    if (each.refusal || surging.contains(workloadKeyOf(*each.pod)) ||
        releaser_.refusalOf(*each.pod) != nullptr || !releaser_.mayWrite())
      continue;
    const bool is_draining = signs_.isDraining(node);
    const bool has_turn = starting < limit && (is_draining || for_cordons < limit);
    // Only a pod that could start may end the turn of another one. More than `limit` never can.
    int& queued = is_draining ? queue.of_drains : queue.of_cordons;
    if (!has_turn && queued >= limit) continue;
    each.refusal = state.refusal = whyWaits(rules, each.pod, capacity);
    if (each.refusal) {
      state.refused_until = now_ + kRecheckInterval;
    } else if (!has_turn) {
      queued += queued_workloads.insert(workloadKeyOf(*each.pod)).second ? 1 : 0;
      queue.too_many_start |= starting >= limit;
    } else if (releaser_.release(rules, each.pod, signs_)) {
      count_release(*each.pod);
      capacity.addRelease(each.pod);
      last_release_ = last_turn_by_node_[node] = state.last_turn = now_;
      state.yields_since.reset();
    }
  }
  std::erase_if(blocking, [&](const BlockingPod& each) {
    return !each.refusal && surging.contains(workloadKeyOf(*each.pod));
  });
  return queue;
}

void SurgeController::report(BlockingPod& blocking) {
  if (const std::string* message = releaser_.refusalOf(*blocking.pod);
      message != nullptr && !blocking.refusal)
    blocking.refusal = ReleaseRefusal{ReleaseCause::kRefused, *message};
  blocking_.push_back(statusOf(blocking));
  if (!blocking.refusal) return;
  const ReleaseCause cause = blocking.refusal->cause;
  const bool needs_owner = blocking.needs_owner || cause == ReleaseCause::kRefused ||
                           cause == ReleaseCause::kWouldPreempt ||
                           cause == ReleaseCause::kAutoscaler;
  if (needs_owner) recordNotReleased(blocking.pod, *blocking.refusal);
}

void SurgeController::recordNotReleased(const kubeapi::PodPtr& pod, const ReleaseRefusal& refusal) {
  PodState& state = stateOf(pod);
  if (state.reported == refusal.cause && now_ < state.reported_at + kEventRefresh) return;
  state.reported = refusal.cause;
  state.reported_at = now_;
  context_.reporter.notReleased(*pod, planning::causeName(refusal.cause), refusal.why);
}

// ---- ending turns ----

bool SurgeController::isOverdue(const ReleasedPod& released) const {
  return pods_.at(released.pod->meta.uid).undo_since.value_or(now_) + kGiveBackGracePeriod < now_;
}

std::optional<GiveBack> SurgeController::whyEnds(const MoveRules& rules,
                                                 const ReleasedPod& released, const Turn& turn,
                                                 const Queue& queue) const {
  constexpr auto kTurnOver = GiveBack::Cause::kTurnOver;
  if (auto reason = whyGiveBack(rules, released)) return reason;
  if (!released.isForDrain())
    return GiveBack{"the rebalancer has given up its move; see the events of its node"};
  if (isHeld(*released.pod, now_) && turn.age < rules.config().start_first.drain_timeout)
    return whyGiveUpHold(rules, released);
  if (hasNoEvictor(rules, released)) return GiveBack{"no drain is trying to evict it"};
  if (auto refusal = whyNeedsDrain(rules, signs_, *released.pod))
    return GiveBack{std::move(refusal->why)};
  if (released.surge != nullptr && in_the_way_.contains(released.surge->meta.uid))
    return GiveBack{"pod " + kubeapi::objectKey(in_the_way_.at(released.surge->meta.uid)->meta) +
                        " needs the capacity of the new pod",
                    kTurnOver};
  // Such a surge pod would have to move again, and another scheduler could then preempt for it.
  if (released.surge != nullptr && summary_.cordoned_nodes.contains(released.surge->spec.node_name))
    return GiveBack{"the node of the new pod is cordoned, too", kTurnOver};
  // Once the surge pod of a drain has a node, the eviction of the old pod will soon free the quota.
  const bool frees_quota =
      turn.is_draining && released.surge != nullptr && !released.surge->spec.node_name.empty();
  if (const auto* shortage = shortages_.recentIn(released.pod->meta.ns, turn.is_draining);
      shortage != nullptr && !frees_quota && !pods_.at(released.pod->meta.uid).has_yielded_enough)
    return GiveBack{shortage->controller + " lacks a pod, and may need the quota", kTurnOver};
  if (queue.of_drains > 0 && !turn.is_draining && !turn.ready_for && !isStartingAsExpected(turn))
    return GiveBack{"a node that is being drained takes priority", kTurnOver};
  return whyTurnEnds(turn, rules.config().start_first);
}

// Gives the pod back if that is due, and returns its status.
Plan::Released SurgeController::review(const MoveRules& rules, const ReleasedPod& released,
                                       Queue& queue) {
  Plan::Released status = statusOf(rules, released);
  const kubeapi::Pod& pod = *released.pod;
  if (std::ranges::any_of(context_.moving,
                          [&](const auto& each) { return each->meta.uid == pod.meta.uid; }))
    return status;
  PodState& state = stateOf(released.pod);
  const bool is_draining = servesDrain(rules, released);
  const bool delays_start = !released.is_replaced && queue.too_many_start &&
                            (queue.of_drains > 0 || queue.of_cordons > 0);
  const Turn turn{
      .is_draining = is_draining,
      .is_contended = delays_start || (!is_draining && queue.of_cordons > 0),
      .is_scarce = state.is_scarce || shortages_.anyIn(pod.meta.ns) || surgeMayPreempt(rules, pod),
      .has_surge_pod = released.surge != nullptr,
      .age = now_ - released.release.since,
      .ready_for = state.ready_since ? std::optional(now_ - *state.ready_since) : std::nullopt,
      .cordon_age = signs_.cordonAge(pod.spec.node_name),
      .failed_starts = state.failed_starts,
      .allowance = startAllowanceOf(rules.workloads(), released)};
  const std::optional<GiveBack> reason = whyEnds(rules, released, turn, queue);
  state.undo_since = reason ? std::optional(state.undo_since.value_or(now_)) : std::nullopt;
  if (!reason) return status;

  const base::WallTime next_turn =
      reason->cause == GiveBack::Cause::kHoldFailed
          ? recordedDeadline(rules, pod)
          : now_ + pauseAfter(turn, reason->cause, rules.config().start_first);
  const bool pauses = released.isForDrain() && next_turn > now_;
  const auto obstacle = releaser_.giveBack(rules, released, *reason, now_ - *state.undo_since,
                                           pauses ? std::optional(next_turn) : std::nullopt);
  if (obstacle && !obstacle->is_temporary) {
    status.message = "it cannot be given back: " + obstacle->why;
    return status;
  }
  status.message = "to be given back: " + reason->why;
  if (released.isForDrain())
    --(queue.of_drains > 0 && !released.is_replaced ? queue.of_drains : queue.of_cordons);
  if (obstacle) return status;
  state.failed_starts += reason->cause == GiveBack::Cause::kStartFailed ? 1 : 0;
  if (reason->cause == GiveBack::Cause::kScaledUp) {
    ++state.scale_ups;
    state.scaled_up_to = rules.workloads().desiredReplicas(released.workload);
  }
  // Signs of a drain override the annotation, so the pause of a draining node is kept here.
  if (pauses && turn.is_draining) {
    state.refusal = {ReleaseCause::kGivenBack,
                     reason->why + "; its next attempt is at " + base::formatTime(next_turn)};
    state.refused_until = next_turn;
  }
  return status;
}

void SurgeController::reconcile(const MoveRules& rules) {
  now_ = rules.snapshot().taken;
  next_reconcile_ = context_.clock.now() + kRecheckInterval;
  std::vector<ReleasedPod> all = releasedPods(rules.workloads());
  track(rules, all);
  std::vector<BlockingPod> blocking = blockingPods(rules, signs_);
  findCompetitors(rules, all, blocking);
  releaser_.beginStep(rules);
  releaseHeld(rules);
  Queue queue = releaseBlocking(rules, all, blocking);
  blocking_.clear();
  for (BlockingPod& each : blocking) report(each);

  Reporter::ReleaseCounts counts{.blocking = blocking.size()};
  released_.clear();
  for (const ReleasedPod& each : all) {
    released_.push_back(review(rules, each, queue));
    ++counts.released[static_cast<std::size_t>(each.release.purpose)];
    counts.overdue += isOverdue(each) ? 1 : 0;
  }
  releaser_.updateAnnotations(rules, all);
  context_.reporter.show(counts);
}

}  // namespace stowage::rebalancing
