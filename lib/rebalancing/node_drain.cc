#include "rebalancing/node_drain.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "rebalancing/release_review.h"
#include "snapshot/pod_moves.h"

namespace stowage::rebalancing {
namespace {

constexpr auto kForRebalancing = snapshot::Release::Purpose::kRebalancing;

// How long a drain waits for an obstacle that may pass.
constexpr base::Duration kPatience = std::chrono::minutes(1);
// After the answer 429, or none; kubectl drain waits as long.
constexpr base::Duration kRetryDelay = std::chrono::seconds(5);

std::string about(const kubeapi::Pod& pod, std::string_view what) {
  return fmt::format("pod {}: {}", kubeapi::objectKey(pod.meta), what);
}

bool mayPass(planning::Cause cause) {
  using enum planning::Cause;
  return cause == kNotReady || cause == kRollout || cause == kBudget || cause == kOnlyReplica ||
         cause == kJobMayFail;
}

bool haveEqualRequests(const kubeapi::Pod& a, const kubeapi::Pod& b) {
  const auto requests = &kubeapi::Container::requests;
  return a.spec.pod_requests == b.spec.pod_requests &&
         std::ranges::equal(a.spec.containers, b.spec.containers, {}, requests, requests) &&
         std::ranges::equal(a.spec.init_containers, b.spec.init_containers, {}, requests, requests);
}

// If each pod moved alone, and took all the time that it may.
base::Duration longestDrain(const MoveRules& rules, const Plan::Step& step) {
  const base::Duration timeout = rules.config().rebalancing.move_timeout;
  base::Duration all = timeout;
  for (const Plan::Move& move : step.moves) {
    const base::Duration min_ready = rules.workloads().minReady(rules.workloads().refOf(*move.pod));
    all = std::min(Backoff::kLongest, all + kPatience + timeout + rules.minReadyTime() + min_ready);
  }
  return all;
}

}  // namespace

std::size_t NodeDrain::pendingMoves() const {
  return static_cast<std::size_t>(
      std::ranges::count(step_.moves, Phase::kPending, &Plan::Move::phase));
}

bool NodeDrain::evictsMore() const {
  return pendingMoves() > 0 || std::ranges::any_of(running_, &RunningMove::isReleased);
}

// ---- ending ----

void NodeDrain::skip(Plan::Move& move) {
  move.phase = Phase::kSkipped;
  if (step_.phase == Phase::kRunning) context_.reservations.release(move.pod->meta.uid);
}

void NodeDrain::end(Ending ending, const std::string& why) {
  if (ending_) return;
  ending_ = ending;
  step_.message = why;
  const bool has_started = step_.phase == Phase::kRunning;
  const base::WallTime now = context_.clock.wallNow();
  if (ending == Ending::kObstacle || ending == Ending::kRefused || ending == Ending::kMoveFailed) {
    Backoff& backoff = context_.history.nodes[step_.node.str()];
    // The pause must not grow with an outage that hits every move.
    if (ending == Ending::kMoveFailed) backoff.level = 0;
    const bool outdated = ending == Ending::kObstacle && !has_started;
    backoff.raise(outdated ? Backoff::kOutdated : Backoff::kFailure, why,
                  context_.settings.interval, now);
  }
  for (Plan::Move& move : step_.moves) {
    if (move.phase == Phase::kPending) skip(move);
  }
  if (has_started) return;
  const bool fails = ending == Ending::kRefused || ending == Ending::kNoPermission;
  step_.phase = fails ? Phase::kFailed : Phase::kSkipped;
  if (fails) return context_.reporter.notEmptied(*node_, step_);
  Reporter::dropped(step_, why);
}

void NodeDrain::abandon(const std::string& why) {
  if (hasEnded(step_.phase)) return;
  end(Ending::kInterrupted, why);
  context_.reservations.releaseNode(step_.node);
  if (step_.phase != Phase::kRunning) return;
  for (Plan::Move& move : step_.moves) {
    if (move.phase == Phase::kRunning) move.phase = Phase::kSkipped;
  }
  step_.phase = Phase::kFailed;
  context_.reporter.notEmptied(*node_, step_);
}

// The minute begins when the drain's own moves have ended, since they may be the obstacle.
void NodeDrain::waitFor(const Obstacle& obstacle) {
  const base::SteadyTime now = context_.clock.now();
  if (!waits_since_ || !running_.empty()) waits_since_ = now;
  step_.message = obstacle.why;
  if (!obstacle.may_pass || now - *waits_since_ >= kPatience) end(obstacle.ending, obstacle.why);
}

// ---- observing ----

void NodeDrain::endMove(const MoveRules& rules, Plan::Move& move,
                        const RunningMove::Progress& progress) {
  using enum RunningMove::Progress::Outcome;
  const Symbol& uid = move.pod->meta.uid;
  OpenMoves& open = context_.open_moves;
  std::erase(context_.moving, move.pod);
  if (progress.replacement != nullptr)
    context_.history.replacements[progress.replacement->meta.uid] = rules.snapshot().taken;
  if (progress.outcome == kReplaced) {
    move.phase = Phase::kSucceeded;
    open.succeed(rules, uid, *progress.replacement);
    return context_.reporter.moved(move, *progress.replacement);
  }
  skip(move);
  if (progress.outcome == kUnwanted) {
    Reporter::closed(open.at(uid), false);
    return open.close(uid);
  }
  if (progress.outcome == kLeft) return open.close(uid);
  if (progress.outcome == kCalledOff) {
    open.close(uid);
    return end(Ending::kInterrupted, about(*move.pod, progress.why));
  }
  if (progress.outcome == kUndone) {
    move.phase = Phase::kFailed;
    open.undo(rules, uid, progress.why);
    return end(Ending::kMoveFailed, about(*move.pod, progress.why + "; the move is undone"));
  }
  if (progress.outcome == kNotEvicted) {
    const bool deferred = open.at(uid).deferred;
    Reporter::notEvicted(open.at(uid));
    open.close(uid);
    if (deferred) {
      const EvictionResult denial{EvictionResult::Outcome::kRefused, "a webhook denied it"};
      return end(Ending::kRefused, notEvicted(*move.pod, denial, false).why);
    }
    return end(Ending::kInterrupted, about(*move.pod, "its eviction was not carried out"));
  }
  move.phase = Phase::kFailed;
  open.fail(rules, uid, progress.why);
  if (snapshot::isGroupMember(*move.pod) && rules.current(*move.pod) != nullptr)
    context_.cluster.requestMove(*move.pod, false, progress.why);
  end(Ending::kMoveFailed, about(*move.pod, progress.why));
}

void NodeDrain::finish(const MoveRules& rules) {
  // Until the evicted pods are gone, the node looks well filled and would attract new pods.
  const bool terminating = std::ranges::any_of(step_.moves, [&](const Plan::Move& move) {
    const kubeapi::PodPtr pod = rules.current(*move.pod);
    return pod != nullptr && pod->meta.deletion_time;
  });
  if (terminating && context_.clock.now() - last_eviction_ < context_.settings.move_timeout) {
    if (!ending_) step_.message = "the evicted pods are terminating";
    return;
  }
  context_.reservations.releaseNode(step_.node);
  if (rules.podsToMove(step_.node) > 0) end(Ending::kObstacle, "new pods have arrived on the node");
  step_.phase = ending_ ? Phase::kFailed : Phase::kSucceeded;
  if (ending_) return context_.reporter.notEmptied(*node_, step_);
  step_.message = terminating ? "evicted pods are still terminating" : "";
  context_.history.emptied[step_.node] = node_->meta.uid;
  context_.reporter.emptied(*node_, step_);
}

void NodeDrain::observe(const MoveRules& rules) {
  for (Plan::Move& move : step_.moves) {
    if (move.phase != Phase::kPending) continue;
    const kubeapi::PodPtr pod = rules.current(*move.pod);
    if (pod == nullptr || pod->meta.deletion_time) skip(move);
  }
  if (step_.phase != Phase::kRunning) return;
  for (RunningMove& running : running_) {
    const RunningMove::Progress progress = running.observe(rules, context_.open_moves);
    if (progress.outcome != RunningMove::Progress::Outcome::kUnderWay)
      endMove(rules, running.move(), progress);
  }
  // The node stays, so no released pod needs to go.
  for (RunningMove& running : running_) {
    if (ending_ && running.isReleased() && !hasEnded(running.move().phase))
      endMove(rules, running.move(), {RunningMove::Progress::Outcome::kCalledOff});
  }
  std::erase_if(running_, [](const RunningMove& each) { return hasEnded(each.move().phase); });
  const ReservationResult renewed = context_.reservations.renew(step_.node);
  if (pendingMoves() > 0 && renewed.outcome == ReservationResult::Outcome::kRefused)
    end(Ending::kObstacle, renewed.message);
  // The moves of other drains may go first. They have deadlines of their own.
  if (running_.empty() && !context_.moving.empty())
    deadline_ = context_.clock.now() + longestDrain(rules, step_);
  if (pendingMoves() > 0 && context_.clock.now() >= deadline_)
    end(Ending::kInterrupted, "the deadline of its drain has passed: " + step_.message);
  if (running_.empty() && pendingMoves() == 0) return finish(rules);
  if (running_.empty() || ending_) return;
  const kubeapi::Pod& pod = *running_.front().move().pod;
  const kubeapi::PodPtr now = rules.current(pod);
  const char* awaited = "waiting for its replacement";
  if (now != nullptr && !now->meta.deletion_time) {
    if (running_.front().isReleased()) awaited = "it is released, and its replacement starts first";
    if (snapshot::isGroupMember(pod)) awaited = "waiting for the operator";
    if (context_.open_moves.at(pod.meta.uid).deferred)
      awaited = "a webhook denied its eviction; waiting for its owner to remove it";
  }
  step_.message = about(pod, awaited);
}

// ---- acting ----

bool NodeDrain::waitsForAnotherMove(const MoveRules& rules, const kubeapi::Pod& pod) const {
  return std::ranges::any_of(context_.moving,
                             [&](const auto& other) { return rules.areRelated(pod, *other); });
}

// Why the node would stay even if the next pod moved.
std::optional<NodeDrain::Obstacle> NodeDrain::obstacle(const MoveRules& rules) const {
  const kubeapi::NodePtr node = rules.node(step_.node);
  if (node == nullptr) return Obstacle{"the node is gone"};
  if (const auto own = rules.disruption().whyStays(*node)) return Obstacle{own->why};
  std::optional<Obstacle> passing;
  for (const kubeapi::PodPtr& pod : rules.podsOn(step_.node)) {
    const auto move = std::ranges::find_if(
        step_.moves, [&](const Plan::Move& each) { return each.pod->meta.uid == pod->meta.uid; });
    if (move == step_.moves.end()) {
      if (snapshot::mobilityOf(*pod) != snapshot::Mobility::kStays)
        return Obstacle{about(*pod, "it has arrived after the plan")};
    } else if (move->phase != Phase::kPending) {
      continue;
    } else if (const std::string why = rules.whyNoTarget(move->to, move->to_empty_node);
               !why.empty()) {
      return Obstacle{fmt::format("target {}: {}", move->to.view(), why)};
    }
    const auto blocker = rules.disruption().whyStays(pod);
    if (!blocker) continue;
    if (!mayPass(blocker->cause)) return Obstacle{about(*pod, blocker->why)};
    if (!waitsForAnotherMove(rules, *pod))
      passing = {about(*pod, blocker->why), Ending::kObstacle, true};
  }
  return passing;
}

NodeDrain::Obstacle NodeDrain::heldUp(Error cause, const std::string& why) {
  context_.reporter.error(cause, why);
  if (cause == Error::kPermission) return {why, Ending::kNoPermission};
  if (cause == Error::kApi) retry_at_ = context_.clock.now() + kRetryDelay;
  return {why, Ending::kInterrupted, true};
}

NodeDrain::Obstacle NodeDrain::notEvicted(const kubeapi::Pod& pod, const EvictionResult& result,
                                          bool dry_run) {
  using enum EvictionResult::Outcome;
  const std::string why = about(pod, fmt::format("{}its eviction failed: {}",
                                                 dry_run ? "the dry run of " : "", result.message));
  if (result.outcome == kNoPermission) return heldUp(Error::kPermission, why);
  if (result.outcome == kUnknown) return heldUp(Error::kApi, why);
  if (result.outcome == kTryLater) {
    retry_at_ = context_.clock.now() + kRetryDelay;
    return {why, Ending::kRefused, true};
  }
  context_.history.workloads[workloadKeyOf(pod)].raise(
      Backoff::kFailure, why, context_.settings.interval, context_.clock.wallNow());
  return {why, Ending::kRefused};
}

// Other nodes may need no release, so a missing permission stops only this one.
NodeDrain::Obstacle NodeDrain::notReleased(const kubeapi::Pod& pod, const EvictionResult& result) {
  using enum EvictionResult::Outcome;
  const std::string why = about(pod, "its release failed: " + result.message);
  if (result.outcome == kUnknown) return heldUp(Error::kApi, why);
  if (result.outcome == kTryLater) return {why, Ending::kInterrupted, true};
  context_.reporter.error(Error::kPermission, why);
  return {why, Ending::kRefused};
}

std::optional<NodeDrain::Obstacle> NodeDrain::dryRun(const MoveRules& rules,
                                                     const kubeapi::Pod& pod) {
  using enum EvictionResult::Outcome;
  std::optional<Obstacle> refusal;
  const bool needs_release = rules.disruption().needsStartFirst(pod);
  // A budget refuses until the replacement runs.
  if (const EvictionResult result = context_.cluster.evict(pod, true);
      result.outcome != kDone && !(needs_release && result.outcome == kTryLater)) {
    refusal = notEvicted(pod, result, true);
  } else if (needs_release) {
    const EvictionResult patched =
        context_.cluster.patchPod(pod, releasePatchOf(rules, pod, kForRebalancing), true);
    if (patched.outcome != kDone) refusal = notReleased(pod, patched);
  }
  if (refusal) context_.reservations.releaseNode(step_.node);
  return refusal;
}

std::optional<NodeDrain::Obstacle> NodeDrain::start(const MoveRules& rules, bool is_first) {
  std::vector<scheduling::PlannedMove> moves;
  for (const Plan::Move& move : step_.moves) {
    if (move.phase != Phase::kPending) continue;
    // Its dry run could fail only because of that other move.
    if (waitsForAnotherMove(rules, *move.pod)) {
      step_.message = about(*move.pod, "a related pod is moving");
      return std::nullopt;
    }
    const kubeapi::PodPtr pod = rules.current(*move.pod);
    const kubeapi::PodPtr next = rules.workloads().replacementOf(pod);
    reserved_for_[pod->meta.uid] = next;
    moves.push_back({pod->meta.uid, move.to, rules.schedulerOf(*pod), next == pod ? nullptr : next,
                     !context_.settings.relax.preferences,
                     rules.disruption().needsStartFirst(*pod)});
  }
  // The check takes as long as a small plan, so a drain that waits repeats it only now and then.
  if (context_.clock.now() >= headroom_known_until_) {
    if (std::string why = whyHeadroomIsLost(rules, plan_, step_); !why.empty())
      return Obstacle{std::move(why)};
    headroom_known_until_ = context_.clock.now() + kPatience;
  }
  node_ = rules.node(step_.node);
  const ReservationResult reserved = context_.reservations.reserve(step_.node, std::move(moves));
  if (reserved.outcome == ReservationResult::Outcome::kBusy)
    return heldUp(Error::kScheduler, reserved.message);
  if (reserved.outcome == ReservationResult::Outcome::kRefused) {
    if (is_first) return Obstacle{reserved.message};
    // By rules between pods, the moves of an earlier node may have to end first.
    step_.message = reserved.message;
    return std::nullopt;
  }
  for (const Plan::Move& move : step_.moves) {
    if (auto refusal =
            move.phase == Phase::kPending ? dryRun(rules, *rules.current(*move.pod)) : std::nullopt)
      return refusal;
  }
  deadline_ = context_.clock.now() + longestDrain(rules, step_);
  step_.phase = Phase::kRunning;
  step_.message.clear();
  context_.reporter.emptying(*node_, step_);
  return std::nullopt;
}

// Decides whether the replacement starts first. A pod whose workload can spare it is evicted first
// if its replacement cannot run beside it.
ReservationResult NodeDrain::beginReservation(const MoveRules& rules, Plan::Move& move) {
  const kubeapi::Pod& pod = *rules.current(*move.pod);
  const bool must = rules.disruption().needsStartFirst(pod);
  move.starts_first = must || (rules.startsFirst(pod) && !unreleasable_.contains(pod.meta.uid));
  ReservationResult begun = context_.reservations.begin(pod.meta.uid, move.starts_first);
  if (must || !move.starts_first || begun.outcome != ReservationResult::Outcome::kRefused)
    return begun;
  move.starts_first = false;
  return context_.reservations.begin(pod.meta.uid, false);
}

// nullopt: the reservation has begun, and the move is open and stored.
std::optional<NodeDrain::Obstacle> NodeDrain::prepareEviction(const MoveRules& rules,
                                                              Plan::Move& move) {
  const kubeapi::Pod& pod = *rules.current(*move.pod);
  const auto not_answered = [&](const base::Status& status) -> Obstacle {
    if (status.code() != base::Code::kConflict) return heldUp(Error::kApi, status.message());
    return {about(pod, status.message()), Ending::kInterrupted, true};
  };
  if (!haveEqualRequests(*reserved_for_.at(pod.meta.uid),
                         *rules.workloads().replacementOf(rules.current(pod))))
    return Obstacle{about(pod, "its requests have changed since its target was reserved"),
                    Ending::kInterrupted};
  if (const std::string why = rules.whyNotSpread(pod, move.to); !why.empty())
    return Obstacle{about(pod, why), Ending::kObstacle, true};
  if (const base::Status same = context_.open_moves.confirm(rules, pod); !same.ok())
    return not_answered(same);
  // No move goes unrecorded while the history can be stored.
  const bool was_stored = context_.store.refusal().empty();
  context_.store.retryAfterRefusal();
  if (const base::Status loaded = was_stored ? base::Status() : context_.store.load(); !loaded.ok())
    return not_answered(loaded);
  const ReservationResult begun = beginReservation(rules, move);
  if (begun.outcome == ReservationResult::Outcome::kBusy)
    return heldUp(Error::kScheduler, begun.message);
  if (begun.outcome == ReservationResult::Outcome::kRefused)
    return Obstacle{begun.message, Ending::kObstacle, true};
  context_.open_moves.open(rules, pod, context_.clock.wallNow());
  base::Status saved = context_.store.save();
  // With and without a history, other moves count. The next step knows them.
  if (saved.ok() && was_stored != context_.store.refusal().empty())
    saved = {base::Code::kConflict, "the permission for the history has changed"};
  if (saved.ok() && context_.clock.now() <= context_.fresh_until) return std::nullopt;
  context_.fresh_until = {};  // for no drain
  context_.open_moves.cancel(pod.meta.uid);
  context_.reservations.undoBegin(pod.meta.uid);
  return saved.ok() ? heldUp(Error::kApi, "the API server answers too slowly")
                    : not_answered(saved);
}

std::optional<NodeDrain::Obstacle> NodeDrain::evict(const MoveRules& rules, Plan::Move& move) {
  using enum EvictionResult::Outcome;
  if (auto found = prepareEviction(rules, move)) return found;
  const kubeapi::Pod& pod = *rules.current(*move.pod);
  EvictionResult result;
  if (move.starts_first) {
    result = context_.cluster.patchPod(pod, releasePatchOf(rules, pod, kForRebalancing), false);
  } else if (snapshot::isGroupMember(pod)) {
    result = context_.cluster.requestMove(pod, true, Reporter::noteOf(move));
  } else {
    result = context_.cluster.evict(pod, false);
  }
  // An eviction without an answer is never repeated: even a refused one can use up a budget.
  if (result.outcome == kDone || result.outcome == kUnknown || result.outcome == kDeferred) {
    if (result.outcome == kDeferred) context_.open_moves.defer(pod.meta.uid);
    move.phase = Phase::kRunning;
    running_.emplace_back(move, rules);
    last_eviction_ = context_.clock.now();
    context_.moving.push_back(move.pod);
    move.starts_first ? context_.reporter.released(pod, kForRebalancing, Reporter::noteOf(move))
                      : context_.reporter.evicted(move);
    return std::nullopt;
  }
  context_.open_moves.cancel(pod.meta.uid);
  context_.reservations.undoBegin(pod.meta.uid);
  if (!move.starts_first) return notEvicted(pod, result, false);
  Obstacle refusal = notReleased(pod, result);
  if (refusal.may_pass || rules.disruption().needsStartFirst(pod)) return refusal;
  unreleasable_.insert(pod.meta.uid);
  return std::nullopt;
}

// The API server confirms all that the eviction rests on. A refused one is repeated, since the
// budget may not have seen the replacement yet.
void NodeDrain::evictReleased(const MoveRules& rules, RunningMove& running) {
  using enum EvictionResult::Outcome;
  const kubeapi::PodPtr pod = rules.current(*running.move().pod);
  const OpenMoves& open = context_.open_moves;
  const OpenMove& record = open.at(pod->meta.uid);
  const kubeapi::WorkloadController* deployment = rules.workloads().parentOf(record.workload);
  const std::size_t wanted = rules.workloads().wantedPods(record.workload).value_or(0);
  if (deployment == nullptr ||
      std::cmp_less(deployment->availablePods(), std::min(wanted, record.pods)) ||
      !open.confirm(rules, record.workload).ok() || !open.confirm(*running.mayEvictFor()).ok() ||
      !open.confirm(*pod).ok() || context_.clock.now() > context_.fresh_until)
    return;
  const EvictionResult result = context_.cluster.evict(*pod, false);
  if (result.outcome == kDone || result.outcome == kUnknown) {
    running.evictionSent();
    last_eviction_ = context_.clock.now();
    context_.reporter.evicted(running.move());
  } else if (result.outcome != kTryLater) {
    const Obstacle refusal = notEvicted(*pod, result, false);
    end(refusal.ending, refusal.why);
  }
  if (result.outcome != kDone) retry_at_ = context_.clock.now() + kRetryDelay;
}

std::optional<NodeDrain::Obstacle> NodeDrain::evictAll(const MoveRules& rules) {
  std::optional<Obstacle> last;
  for (Plan::Move& move : step_.moves) {
    if (move.phase != Phase::kPending) continue;
    std::string others = waitsForAnotherMove(rules, *move.pod)
                             ? about(*move.pod, "a related pod is moving")
                             : context_.open_moves.whyNextWaits(rules);
    if (!others.empty()) {
      if (running_.empty()) step_.message = std::move(others);
      continue;
    }
    const base::SteadyTime now = context_.clock.now();
    if (now < retry_at_) break;
    if (now > context_.fresh_until) {
      if (last || !running_.empty() || context_.fresh_until == base::SteadyTime()) break;
      return heldUp(Error::kScheduler, "a look at the cluster takes too long");
    }
    if (auto found = evict(rules, move)) last = std::move(found);
    if (last && !last->may_pass) break;
  }
  return last;
}

void NodeDrain::act(const MoveRules& rules, bool is_first) {
  for (RunningMove& running : running_) {
    if (running.mayEvictFor() != nullptr && !ending_ && context_.clock.now() >= retry_at_)
      evictReleased(rules, running);
  }
  if (pendingMoves() == 0) {
    if (step_.phase == Phase::kPending) end(Ending::kInterrupted, "its pods have left");
    return;
  }
  std::optional<Obstacle> found = obstacle(rules);
  if (!found && context_.clock.now() < retry_at_) return;
  if (!found) found = step_.phase == Phase::kPending ? start(rules, is_first) : evictAll(rules);
  if (found) return waitFor(*found);
  waits_since_.reset();
}

}  // namespace stowage::rebalancing
