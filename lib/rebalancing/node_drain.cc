#include "rebalancing/node_drain.h"

#include <algorithm>
#include <utility>

#include "rebalancing/drain_obstacles.h"
#include "rebalancing/plan_usage.h"
#include "snapshot/pod_moves.h"

namespace stowage::rebalancing {
namespace {

// Returns the time that a drain needs if its pods move one by one, and each uses all its timeouts.
base::Duration drainTimeout(const MoveRules& rules, const Plan::Step& step) {
  const base::Duration timeout = rules.config().rebalancing.move_timeout;
  base::Duration all = timeout;
  for (const Plan::Move& move : step.moves) {
    const base::Duration min_ready = rules.workloads().minReady(rules.workloads().refOf(*move.pod));
    all = std::min(Backoff::kMaxDelay,
                   all + kObstacleTimeout + timeout + rules.minReadyTime() + min_ready);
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

void NodeDrain::end(DrainEnding ending, const std::string& why) {
  if (ending_) return;
  ending_ = ending;
  step_.message = why;
  const bool has_started = step_.phase == Phase::kRunning;
  const base::WallTime now = context_.clock.wallNow();
  if (ending == DrainEnding::kObstacle || ending == DrainEnding::kRefused ||
      ending == DrainEnding::kMoveFailed) {
    Backoff& backoff = context_.history.nodes[step_.node.str()];
    // The pause must not grow with an outage that hits every move.
    if (ending == DrainEnding::kMoveFailed) backoff.level = 0;
    const bool outdated = ending == DrainEnding::kObstacle && !has_started;
    backoff.raise(outdated ? Backoff::kOutdated : Backoff::kFailure, why,
                  context_.settings.interval, now);
  }
  for (Plan::Move& move : step_.moves) {
    if (move.phase == Phase::kPending) skip(move);
  }
  if (has_started) return;
  const bool fails = ending == DrainEnding::kRefused || ending == DrainEnding::kNoPermission;
  step_.phase = fails ? Phase::kFailed : Phase::kSkipped;
  if (fails) return context_.reporter.notEmptied(*node_, step_);
  Reporter::dropped(step_, why);
}

void NodeDrain::abandon(const std::string& why) {
  if (hasEnded(step_.phase)) return;
  end(DrainEnding::kInterrupted, why);
  context_.reservations.releaseNode(step_.node);
  if (step_.phase != Phase::kRunning) return;
  for (Plan::Move& move : step_.moves) {
    if (move.phase == Phase::kRunning) move.phase = Phase::kSkipped;
  }
  step_.phase = Phase::kFailed;
  context_.reporter.notEmptied(*node_, step_);
}

// The timeout starts when the drain's own moves have ended, since they may be the obstacle.
void NodeDrain::waitFor(const Obstacle& obstacle) {
  const base::SteadyTime now = context_.clock.now();
  if (!waits_since_ || !running_.empty()) waits_since_ = now;
  step_.message = obstacle.why;
  if (!obstacle.is_temporary || now - *waits_since_ >= kObstacleTimeout)
    end(obstacle.ending, obstacle.why);
}

// ---- observing ----

void NodeDrain::endMove(const MoveRules& rules, Plan::Move& move,
                        const RunningMove::Progress& progress) {
  using enum RunningMove::Progress::Outcome;
  const Symbol& uid = move.pod->meta.uid;
  InFlightMoves& open = context_.in_flight;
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
  if (progress.outcome == kRemovedByOthers) return open.close(uid);
  if (progress.outcome == kCancelled) {
    open.close(uid);
    return end(DrainEnding::kInterrupted, podMessage(*move.pod, progress.why));
  }
  if (progress.outcome == kUndone) {
    move.phase = Phase::kFailed;
    open.undo(rules, uid, progress.why);
    context_.history.workloads[snapshot::workloadNameOf(*move.pod)].evict_first =
        progress.evict_first;
    return end(DrainEnding::kMoveFailed,
               podMessage(*move.pod, progress.why + "; the move is undone"));
  }
  if (progress.outcome == kNotEvicted) {
    const bool deferred = open.at(uid).deferred;
    Reporter::notEvicted(open.at(uid));
    open.close(uid);
    if (deferred) {
      const EvictionResult denial{EvictionResult::Outcome::kRefused, "a webhook denied it"};
      return end(DrainEnding::kRefused, evictor_.notEvicted(*move.pod, denial, false).why);
    }
    return end(DrainEnding::kInterrupted,
               podMessage(*move.pod, "its eviction was not carried out"));
  }
  move.phase = Phase::kFailed;
  open.fail(rules, uid, progress.why);
  if (snapshot::isGroupMember(*move.pod) && rules.current(*move.pod) != nullptr)
    context_.cluster.requestMove(*move.pod, false, progress.why);
  end(DrainEnding::kMoveFailed, podMessage(*move.pod, progress.why));
}

void NodeDrain::finish(const MoveRules& rules) {
  // Until the evicted pods are gone, the node looks well filled and would attract new pods.
  const bool terminating = std::ranges::any_of(step_.moves, [&](const Plan::Move& move) {
    const kubeapi::PodPtr pod = rules.current(*move.pod);
    return pod != nullptr && pod->meta.deletion_time;
  });
  if (terminating &&
      context_.clock.now() - evictor_.lastEviction() < context_.settings.move_timeout) {
    if (!ending_) step_.message = "the evicted pods are terminating";
    return;
  }
  context_.reservations.releaseNode(step_.node);
  if (rules.podsToMove(step_.node) > 0)
    end(DrainEnding::kObstacle, "new pods have arrived on the node");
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
    const RunningMove::Progress progress = running.observe(rules, context_.in_flight);
    if (progress.outcome != RunningMove::Progress::Outcome::kInProgress)
      endMove(rules, running.move(), progress);
  }
  // The node stays, so no released pod needs to go.
  for (RunningMove& running : running_) {
    if (ending_ && running.isReleased() && !hasEnded(running.move().phase))
      endMove(rules, running.move(), {RunningMove::Progress::Outcome::kCancelled});
  }
  std::erase_if(running_, [](const RunningMove& each) { return hasEnded(each.move().phase); });
  const ReservationResult renewed = context_.reservations.renew(step_.node);
  if (pendingMoves() > 0 && renewed.outcome == ReservationResult::Outcome::kRefused)
    end(DrainEnding::kObstacle, renewed.message);
  // The moves of other drains may go first. They have deadlines of their own.
  if (running_.empty() && !context_.moving.empty())
    deadline_ = context_.clock.now() + drainTimeout(rules, step_);
  if (pendingMoves() > 0 && context_.clock.now() >= deadline_)
    end(DrainEnding::kInterrupted, "the deadline of its drain has passed: " + step_.message);
  if (running_.empty() && pendingMoves() == 0) return finish(rules);
  if (running_.empty() || ending_) return;
  const kubeapi::Pod& pod = *running_.front().move().pod;
  const kubeapi::PodPtr now = rules.current(pod);
  const char* awaited = "waiting for its replacement";
  if (now != nullptr && !now->meta.deletion_time) {
    if (running_.front().isReleased()) awaited = "it is released, and its replacement starts first";
    if (snapshot::isGroupMember(pod)) awaited = "waiting for the operator";
    if (context_.in_flight.at(pod.meta.uid).deferred)
      awaited = "a webhook denied its eviction; waiting for its owner to remove it";
  }
  step_.message = podMessage(pod, awaited);
}

// ---- acting ----

std::optional<Obstacle> NodeDrain::start(const MoveRules& rules, bool is_first) {
  std::vector<scheduling::PlannedMove> moves;
  for (const Plan::Move& move : step_.moves) {
    if (move.phase != Phase::kPending) continue;
    // Its dry run could fail only because of that other move.
    if (waitsForAnotherMove(rules, *move.pod, context_.moving)) {
      step_.message = podMessage(*move.pod, "a related pod is moving");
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
    if (std::string why = whyMemoryIsShort(rules, plan_, step_); !why.empty())
      return Obstacle{std::move(why)};
    headroom_known_until_ = context_.clock.now() + kObstacleTimeout;
  }
  node_ = rules.node(step_.node);
  const ReservationResult reserved = context_.reservations.reserve(step_.node, std::move(moves));
  if (reserved.outcome == ReservationResult::Outcome::kBusy)
    return evictor_.reportError(Error::kScheduler, reserved.message);
  if (reserved.outcome == ReservationResult::Outcome::kRefused) {
    if (is_first) return Obstacle{reserved.message};
    // Because of affinity or topology spread, the moves of an earlier node may have to end first.
    step_.message = reserved.message;
    return std::nullopt;
  }
  for (const Plan::Move& move : step_.moves) {
    if (auto refusal = move.phase == Phase::kPending
                           ? evictor_.dryRun(rules, *rules.current(*move.pod))
                           : std::nullopt)
      return refusal;
  }
  deadline_ = context_.clock.now() + drainTimeout(rules, step_);
  step_.phase = Phase::kRunning;
  step_.message.clear();
  context_.reporter.emptying(*node_, step_);
  return std::nullopt;
}

std::optional<Obstacle> NodeDrain::evictAll(const MoveRules& rules) {
  std::optional<Obstacle> last;
  for (Plan::Move& move : step_.moves) {
    if (move.phase != Phase::kPending) continue;
    std::optional<Stop> others =
        waitsForAnotherMove(rules, *move.pod, context_.moving)
            ? Stop{Pause::kNone, podMessage(*move.pod, "a related pod is moving")}
            : context_.in_flight.whyNextWaits(rules);
    if (others) {
      if (running_.empty()) step_.message = std::move(others->text);
      continue;
    }
    const base::SteadyTime now = context_.clock.now();
    if (evictor_.waitsToRetry()) break;
    if (now > context_.fresh_until) {
      if (last || !running_.empty() || context_.fresh_until == base::SteadyTime()) break;
      return evictor_.reportError(Error::kScheduler, "reading the cluster's state takes too long");
    }
    if (auto found = evictor_.startMove(rules, move, *reserved_for_.at(move.pod->meta.uid)))
      last = std::move(found);
    if (move.phase == Phase::kRunning) running_.emplace_back(move, rules);
    if (last && !last->is_temporary) break;
  }
  return last;
}

void NodeDrain::act(const MoveRules& rules, bool is_first) {
  for (RunningMove& running : running_) {
    if (running.availableReplacement() == nullptr || ending_ || evictor_.waitsToRetry()) continue;
    if (const auto refusal = evictor_.evictReleased(rules, running))
      end(refusal->ending, refusal->why);
  }
  if (pendingMoves() == 0) {
    if (step_.phase == Phase::kPending) end(DrainEnding::kInterrupted, "its pods have left");
    return;
  }
  std::optional<Obstacle> found = findObstacle(rules, step_, context_.moving);
  if (!found && evictor_.waitsToRetry()) return;
  if (!found) found = step_.phase == Phase::kPending ? start(rules, is_first) : evictAll(rules);
  if (found) return waitFor(*found);
  waits_since_.reset();
}

}  // namespace stowage::rebalancing
