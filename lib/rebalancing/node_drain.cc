#include "rebalancing/node_drain.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "scheduling/cycle/move_reservations.h"
#include "simulation/pod_moves.h"

namespace stowage::rebalancing {
namespace {

using scheduling::MoveReservations;
using simulation::Cause;
using Outcome = EvictionResult::Outcome;

// With an obstacle that may pass.
constexpr base::Duration kPatience = std::chrono::minutes(1);
// After the answer 429; kubectl drain waits as long.
constexpr base::Duration kRetryDelay = std::chrono::seconds(5);

std::string about(const kubeapi::Pod& pod, std::string_view what) {
  return fmt::format("pod {}: {}", kubeapi::objectKey(pod.meta), what);
}

// The move would leave all replicas, or two members of a shard, on one node.
bool joinsReplicas(const MoveRules& rules, const Plan::Move& move) {
  const std::string key = simulation::replicasKeyOf(*move.pod);
  bool on_target = false;
  bool elsewhere = false;
  for (const kubeapi::PodPtr& pod : rules.workloadOf(*move.pod)) {
    if (pod->meta.uid != move.pod->meta.uid && simulation::replicasKeyOf(*pod) == key)
      (pod->spec.node_name == move.to ? on_target : elsewhere) = true;
  }
  return on_target && (!elsewhere || simulation::isGroupMember(*move.pod));
}

}  // namespace

std::size_t NodeDrain::pendingMoves() const {
  return static_cast<std::size_t>(
      std::ranges::count(step_.moves, Phase::kPending, &Plan::Move::phase));
}

// ---- ending ----

void NodeDrain::release(const Plan::Move& move) {
  context_.cluster.withReservations([uid = move.pod->meta.uid](MoveReservations& all) {
    all.release(uid);
    return std::string();
  });
}

void NodeDrain::releaseNode() {
  context_.cluster.withReservations([node = step_.node](MoveReservations& all) {
    all.releaseNode(node);
    return std::string();
  });
}

void NodeDrain::stop(const std::string& why) {
  if (std::exchange(stopped_, true)) return;
  step_.message = why;
  for (Plan::Move& move : step_.moves) {
    if (move.phase != Phase::kPending) continue;
    move.phase = Phase::kSkipped;
    if (step_.phase == Phase::kRunning) release(move);
  }
  if (step_.phase == Phase::kPending) step_.phase = Phase::kSkipped;
}

void NodeDrain::giveUp(const MoveRules& rules, const std::string& why) {
  if (stopped_) return;
  context_.history.nodes[step_.node].raise(
      step_.phase == Phase::kPending ? Backoff::kOutdated : Backoff::kFailure, why,
      rules.config().rebalancing.interval, rules.snapshot().taken);
  stop(why);
}

Backoff& NodeDrain::failFor(const MoveRules& rules, const kubeapi::Pod& pod,
                            const std::string& why) {
  giveUp(rules, about(pod, why));
  Backoff& backoff = context_.history.workloads[workloadKeyOf(pod)];
  backoff.raise(Backoff::kFailure, about(pod, why), rules.config().rebalancing.interval,
                rules.snapshot().taken);
  return backoff;
}

void NodeDrain::wait(const MoveRules& rules, const std::string& why) {
  const base::SteadyTime now = context_.clock.now();
  if (!waits_since_ || !running_.empty()) waits_since_ = now;
  step_.message = why;
  if (now - *waits_since_ >= kPatience) giveUp(rules, why);
}

// ---- observing ----

void NodeDrain::endMove(const MoveRules& rules, const RunningMove& running,
                        const RunningMove::Progress& progress) {
  Plan::Move& move = running.move();
  move.phase = progress.phase;
  std::erase(context_.moving, move.pod);
  if (progress.phase == Phase::kSkipped) return release(move);
  if (progress.replacement != nullptr)
    context_.history.replacements[progress.replacement->meta.uid] = rules.snapshot().taken;
  if (progress.phase == Phase::kSucceeded) {
    context_.history.workloads.erase(workloadKeyOf(*move.pod));
    context_.reporter.moved(move, *progress.replacement);
    return;
  }
  if (simulation::isGroupMember(*move.pod) && rules.current(*move.pod) != nullptr)
    context_.cluster.requestMove(*move.pod, false, progress.why);
  release(move);
  context_.reporter.moveFailed();
  // A quota or a webhook may refuse new pods. Each further attempt would then cost another one.
  failFor(rules, *move.pod, progress.why).ready_pods =
      progress.replacement == nullptr ? running.podsBefore() : 0;
}

void NodeDrain::skipPodsThatLeft(const MoveRules& rules) {
  for (Plan::Move& move : step_.moves) {
    if (move.phase != Phase::kPending) continue;
    const kubeapi::PodPtr pod = rules.current(*move.pod);
    if (pod != nullptr && !pod->meta.deletion_time) continue;
    move.phase = Phase::kSkipped;
    if (step_.phase == Phase::kRunning) release(move);
  }
}

void NodeDrain::finish(const MoveRules& rules) {
  // Until the evicted pods are gone, the node looks well filled and would attract new pods.
  const bool terminating = std::ranges::any_of(step_.moves, [&](const Plan::Move& move) {
    const kubeapi::PodPtr pod = rules.current(*move.pod);
    return pod != nullptr && pod->meta.deletion_time;
  });
  if (terminating &&
      context_.clock.now() - last_eviction_ < rules.config().rebalancing.move_timeout) {
    if (!stopped_) step_.message = "the evicted pods are terminating";
    return;
  }
  releaseNode();
  if (rules.podsToMove(step_.node) > 0) giveUp(rules, "new pods have arrived on the node");
  step_.phase = stopped_ ? Phase::kFailed : Phase::kSucceeded;
  if (stopped_) return context_.reporter.notEmptied(*node_, step_);
  step_.message = terminating ? "evicted pods are still terminating" : "";
  context_.history.emptied[step_.node] = node_->meta.uid;
  context_.reporter.emptied(*node_, step_);
}

void NodeDrain::observe(const MoveRules& rules) {
  skipPodsThatLeft(rules);
  if (step_.phase != Phase::kRunning) return;
  for (RunningMove& running : running_) {
    if (const auto progress = running.observe(rules); hasEnded(progress.phase))
      endMove(rules, running, progress);
  }
  std::erase_if(running_, [](const RunningMove& each) { return hasEnded(each.move().phase); });
  const std::string lost = context_.cluster.withReservations(
      [node = step_.node](MoveReservations& all) { return all.renew(node); });
  if (!lost.empty() && pendingMoves() > 0) giveUp(rules, lost);
  if (pendingMoves() > 0) return;
  if (running_.empty()) return finish(rules);
  if (stopped_) return;
  const kubeapi::Pod& pod = *running_.front().move().pod;
  const kubeapi::PodPtr now = rules.current(pod);
  const bool asked = simulation::isGroupMember(pod) && now != nullptr && !now->meta.deletion_time;
  step_.message = about(pod, asked ? "waiting for the operator" : "waiting for its replacement");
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
      if (simulation::mobilityOf(*pod) != simulation::Mobility::kStays)
        return Obstacle{about(*pod, "it has arrived after the plan")};
    } else if (move->phase != Phase::kPending) {
      continue;
    } else if (const std::string why = rules.whyNoTarget(move->to); !why.empty()) {
      return Obstacle{fmt::format("target {}: {}", move->to.view(), why)};
    }
    const auto blocker = rules.disruption().whyStays(pod);
    if (!blocker) continue;
    const bool may_pass = blocker->cause == Cause::kNotReady || blocker->cause == Cause::kBudget ||
                          blocker->cause == Cause::kOnlyReplica;
    if (!may_pass) return Obstacle{about(*pod, blocker->why)};
    if (!waitsForAnotherMove(rules, *pod)) passing = {about(*pod, blocker->why), true};
  }
  return passing;
}

bool NodeDrain::dryRun(const MoveRules& rules, const kubeapi::Pod& pod) {
  const EvictionResult result = context_.cluster.evict(pod, true);
  if (result.outcome == Outcome::kDone) return true;
  releaseNode();
  const std::string why = "the dry run of its eviction failed: " + result.message;
  if (result.outcome == Outcome::kTryLater) {
    retry_at_ = context_.clock.now() + kRetryDelay;
    wait(rules, about(pod, why));
    if (!stopped_) return false;
  }
  if (result.outcome == Outcome::kNoPermission || result.outcome == Outcome::kUnknown) {
    context_.outage = result.message;
    stop(about(pod, why));
  } else {
    failFor(rules, pod, why);
  }
  step_.phase = Phase::kFailed;
  context_.reporter.notEmptied(*node_, step_);
  return false;
}

void NodeDrain::start(const MoveRules& rules, bool is_first) {
  std::vector<scheduling::PlannedMove> moves;
  for (const Plan::Move& move : step_.moves) {
    if (move.phase != Phase::kPending) continue;
    // Its dry run could fail only because of that other move.
    if (waitsForAnotherMove(rules, *move.pod)) {
      waits_since_.reset();
      step_.message = about(*move.pod, "a related pod is moving");
      return;
    }
    moves.push_back({move.pod->meta.uid, move.to, rules.schedulerOf(*rules.current(*move.pod))});
  }
  node_ = rules.node(step_.node);
  const std::string refusal = context_.cluster.withReservations(
      [node = step_.node, moves](MoveReservations& all) { return all.reserve(node, moves); });
  if (!refusal.empty()) {
    // By rules between pods, the moves of an earlier node may have to end first.
    step_.message = refusal;
    if (is_first) giveUp(rules, refusal);
    return;
  }
  for (const Plan::Move& move : step_.moves) {
    if (move.phase == Phase::kPending && !dryRun(rules, *move.pod)) return;
  }
  waits_since_.reset();
  step_.phase = Phase::kRunning;
  step_.message.clear();
  context_.reporter.emptying(*node_, step_);
}

std::string NodeDrain::evict(const MoveRules& rules, Plan::Move& move) {
  const kubeapi::Pod& pod = *move.pod;
  if (joinsReplicas(rules, move))
    return about(pod, "it would join its replicas on " + move.to.str());
  std::string refusal = context_.cluster.withReservations(
      [uid = pod.meta.uid](MoveReservations& all) { return all.begin(uid); });
  if (!refusal.empty()) return refusal;
  const EvictionResult result =
      simulation::isGroupMember(pod)
          ? context_.cluster.requestMove(pod, true, Reporter::noteOf(move))
          : context_.cluster.evict(pod, false);
  // An eviction without an answer is never repeated: even a refused one can use up a budget.
  if (result.outcome == Outcome::kDone || result.outcome == Outcome::kUnknown) {
    move.phase = Phase::kRunning;
    running_.emplace_back(move, rules);
    last_eviction_ = context_.clock.now();
    context_.moving.push_back(move.pod);
    context_.history.evictions.push_back(context_.clock.wallNow());
    context_.reporter.evicted(move);
    return {};
  }
  const std::string why = "its eviction failed: " + result.message;
  if (result.outcome != Outcome::kTryLater) {
    failFor(rules, pod, why);
    return {};
  }
  context_.cluster.withReservations([uid = pod.meta.uid](MoveReservations& all) {
    all.undoBegin(uid);
    return std::string();
  });
  retry_at_ = context_.clock.now() + kRetryDelay;
  return about(pod, why);
}

void NodeDrain::evictAll(const MoveRules& rules) {
  std::string waits_for;
  for (Plan::Move& move : step_.moves) {
    const base::SteadyTime now = context_.clock.now();
    if (now > context_.fresh_until || now < retry_at_) break;
    if (move.phase != Phase::kPending || waitsForAnotherMove(rules, *move.pod)) continue;
    if (std::string why = evict(rules, move); !why.empty()) waits_for = std::move(why);
  }
  if (stopped_) return;
  if (!waits_for.empty()) return wait(rules, waits_for);
  waits_since_.reset();
  step_.message.clear();
}

void NodeDrain::act(const MoveRules& rules, bool is_first) {
  if (pendingMoves() == 0) {
    if (step_.phase == Phase::kPending) stop("its pods have left");
    return;
  }
  if (const auto found = obstacle(rules))
    return found->may_pass ? wait(rules, found->why) : giveUp(rules, found->why);
  if (context_.clock.now() < retry_at_) return;
  step_.phase == Phase::kPending ? start(rules, is_first) : evictAll(rules);
}

}  // namespace stowage::rebalancing
