#include "rebalancing/rebalancer.h"

#include <fmt/format.h>

#include <algorithm>
#include <unordered_set>
#include <utility>

#include "base/text.h"

namespace stowage::rebalancing {
namespace {

using config::RebalancingMode;

constexpr base::Duration kWhileMoving = std::chrono::milliseconds(250);
constexpr base::Duration kWhileWaiting = std::chrono::seconds(10);
constexpr base::Duration kFreshness = std::chrono::seconds(1);
// Planning takes at most a quarter of a core.
constexpr int kRestPerPlan = 3;

std::vector<Plan::EarlierStep> stepsCarriedOut(Plan plan) {
  constexpr std::size_t kMostSteps = 20;
  for (Plan::Step& step : plan.steps) {
    if (step.moves.empty() || (step.phase != Phase::kSucceeded && step.phase != Phase::kFailed))
      continue;
    plan.earlier.insert(plan.earlier.begin(), Plan::EarlierStep{plan.planned, std::move(step)});
    if (plan.earlier.size() > kMostSteps) plan.earlier.pop_back();
  }
  return std::move(plan.earlier);
}

}  // namespace

Rebalancer::Rebalancer(Cluster& cluster, const base::Clock& clock, scheduling::EventSink& events,
                       base::MetricSink& metrics)
    : context_{cluster, clock, Reporter(events, metrics)} {}

void Rebalancer::configure(config::SchedulerConfig config) {
  if (config.rebalancing != settings()) {
    reconfigured_ = true;
    for (NodeDrain& drain : drains_) {
      if (drain.pendingMoves() > 0) drain.stop("the configuration has changed");
    }
  }
  config_ = std::move(config);
}

bool Rebalancer::hasStep(Phase phase) const {
  return std::ranges::any_of(plan_.steps, [&](const Plan::Step& step) {
    return step.phase == phase && !step.moves.empty();
  });
}

// A plan that has begun is kept for as long as it works: the next one might move its pods again.
bool Rebalancer::wantsPlan() const {
  if (reconfigured_) return true;
  const bool begun = hasStep(Phase::kRunning) || hasStep(Phase::kSucceeded);
  const bool works =
      begun && hasStep(Phase::kPending) && !hasStep(Phase::kSkipped) && !hasStep(Phase::kFailed);
  return !works && context_.clock.now() >= next_plan_;
}

// The former leader's replacements may not even exist yet, so a new one waits.
bool Rebalancer::mayMove() const {
  return settings().mode == RebalancingMode::kEnabled && context_.outage.empty() && leads_since_ &&
         context_.clock.now() >= *leads_since_ + settings().interval;
}

// Any empty node counts, so that a new leader knows them, too.
void Rebalancer::countEmptyNodes(const MoveRules& rules) {
  History& history = context_.history;
  std::erase_if(history.emptied, [&](const auto& emptied) {
    const kubeapi::NodePtr node = rules.node(emptied.first);
    if (node == nullptr || node->meta.uid != emptied.second) return true;
    if (rules.podsToMove(emptied.first) == 0) return false;
    context_.reporter.refilled();
    history.nodes[emptied.first].raise(Backoff::kFailure, "it was emptied, and filled again",
                                       settings().interval, rules.snapshot().taken);
    return true;
  });
  empty_nodes_.clear();
  for (const auto& node : rules.snapshot().objects.all<kubeapi::Node>()) {
    if (history.emptied.contains(node->meta.name) || rules.awaitsRemoval(*node))
      empty_nodes_.push_back(node->meta.name);
  }
}

void Rebalancer::replan(const MoveRules& rules, const std::stop_token& stop) {
  std::unordered_set<Symbol> announced;
  for (const Plan::Step& step : plan_.steps) {
    if (!reconfigured_) announced.insert(step.node);
  }
  const base::SteadyTime began = context_.clock.now();
  drains_.clear();
  Plan last = std::exchange(plan_, makePlan(rules, {}, stop));
  plan_.earlier = stepsCarriedOut(std::move(last));
  const base::SteadyTime now = context_.clock.now();
  next_plan_ = now + std::max(settings().interval, kRestPerPlan * (now - began));
  if (!leads_since_) leads_since_ = now;
  reconfigured_ = false;
  context_.outage.clear();
  context_.reporter.planned();
  for (Plan::Step& step : plan_.steps) {
    if (step.moves.empty()) continue;
    drains_.emplace_back(step, context_);
    if (settings().mode == RebalancingMode::kDryRun && !announced.contains(step.node))
      context_.reporter.wouldEmpty(*rules.node(step.node), step);
  }
}

// A node starts only if it can be finished.
Pause Rebalancer::pauseBefore(const NodeDrain& next) const {
  if (!settings().inWindow(context_.clock.wallNow())) return Pause::kWindow;
  std::size_t moves = context_.history.evictions.size() + next.pendingMoves();
  std::size_t empty = empty_nodes_.size();
  for (const NodeDrain& drain : drains_) {
    if (drain.step().phase != Phase::kRunning) continue;
    moves += drain.pendingMoves();
    empty += std::ranges::count(empty_nodes_, drain.step().node) == 0 ? 1 : 0;
  }
  if (std::cmp_greater_equal(empty, settings().max_empty_nodes)) return Pause::kEmptyNodes;
  return std::cmp_greater(moves, settings().max_moves_per_hour) ? Pause::kBudget : Pause::kNone;
}

void Rebalancer::carryOut(const MoveRules& rules) {
  context_.fresh_until = context_.clock.now() + kFreshness;
  // Each plan gets its turn, however short the interval is.
  const bool starts_nodes = std::exchange(is_new_plan_, false) || !wantsPlan();
  pause_ = Pause::kNone;
  int position = 0;
  for (NodeDrain& drain : drains_) {
    if (hasEnded(drain.step().phase)) continue;
    if (position == settings().max_concurrent_nodes || !mayMove()) return;
    if (drain.step().phase == Phase::kPending) {
      if (pause_ == Pause::kNone) pause_ = pauseBefore(drain);
      if (pause_ == Pause::kNone && starts_nodes) drain.act(rules, position == 0);
    } else if (settings().inWindow(context_.clock.wallNow())) {
      drain.act(rules, position == 0);
    } else if (drain.pendingMoves() > 0) {
      drain.stop("the window has closed");
    }
    if (!hasEnded(drain.step().phase)) ++position;
  }
}

base::Duration Rebalancer::work(const std::stop_token& stop) {
  const base::Duration idle = std::min(kWhileWaiting, settings().interval);
  if (settings().mode == RebalancingMode::kDisabled && !hasStep(Phase::kRunning)) {
    drains_.clear();
    plan_ = {};
    empty_nodes_.clear();
    pause_ = Pause::kNone;
    if (!leads_since_) leads_since_ = context_.clock.now();
    return idle;
  }
  const auto has_work = [&] {
    return hasStep(Phase::kRunning) || (mayMove() && hasStep(Phase::kPending));
  };
  if (!has_work() && !wantsPlan() && context_.history.emptied.empty()) return idle;
  const std::optional<simulation::Snapshot> snapshot = context_.cluster.snapshot();
  if (!snapshot) return kWhileMoving;
  context_.history.forgetOld(snapshot->taken);
  const MoveRules rules(*snapshot, config_, context_.history);
  // Before observe(): the snapshot shows a node as avoided until its drain has ended.
  const bool plans = !hasStep(Phase::kRunning) && wantsPlan() && !is_new_plan_;
  for (NodeDrain& drain : drains_) drain.observe(rules);
  std::erase_if(drains_, [](const NodeDrain& drain) { return hasEnded(drain.step().phase); });
  countEmptyNodes(rules);
  if (plans) {
    replan(rules, stop);
    is_new_plan_ = mayMove() && !drains_.empty();
    if (!is_new_plan_) pause_ = Pause::kNone;
    return kWhileMoving;
  }
  carryOut(rules);
  return hasStep(Phase::kRunning) || (has_work() && pause_ == Pause::kNone) ? kWhileMoving : idle;
}

std::string Rebalancer::state() const {
  if (hasStep(Phase::kRunning)) return "pods are moving";
  if (settings().mode == RebalancingMode::kDisabled) return "no plan is made in this mode";
  if (reconfigured_) return "making a plan";
  if (settings().mode == RebalancingMode::kDryRun) return "no pod moves in this mode";
  if (!context_.outage.empty()) return "no pod can be evicted: " + context_.outage;
  if (!hasStep(Phase::kPending)) return "nothing is left to do until the next plan";
  if (!mayMove()) return "a new leader waits one interval before it moves pods";
  if (pause_ == Pause::kWindow) return "waiting for the next window";
  if (pause_ == Pause::kBudget)
    return fmt::format("waiting for the budget: maxMovesPerHour is {}",
                       settings().max_moves_per_hour);
  if (pause_ != Pause::kEmptyNodes || empty_nodes_.empty()) return "checking the next node";
  return fmt::format("waiting for the removal of empty nodes, such as {}: maxEmptyNodes is {}",
                     empty_nodes_.front().view(), settings().max_empty_nodes);
}

base::Duration Rebalancer::step(const std::stop_token& stop) {
  const base::Duration rest = work(stop);
  plan_.mode = config::modeName(settings().mode);
  plan_.state = state();
  context_.reporter.show(plan_, pause_, empty_nodes_.size());
  return rest;
}

}  // namespace stowage::rebalancing
