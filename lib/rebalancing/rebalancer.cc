#include "rebalancing/rebalancer.h"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <utility>

#include "rebalancing/plan_usage.h"

namespace stowage::rebalancing {
namespace {

using config::RebalancingMode;

constexpr base::Duration kMoveInterval = std::chrono::milliseconds(250);
constexpr base::Duration kRetryInterval = std::chrono::seconds(1);
constexpr base::Duration kSurgeInterval = std::chrono::seconds(1);
constexpr base::Duration kIdleInterval = std::chrono::seconds(10);
constexpr base::Duration kAfterException = std::chrono::minutes(1);
// No eviction is based on a snapshot that is older than this.
constexpr base::Duration kMaxSnapshotAge = std::chrono::seconds(3);
// Planning takes at most a quarter of a core.
constexpr int kRestPerPlan = 3;

std::vector<Plan::EarlierStep> stepsCarriedOut(Plan plan) {
  constexpr std::size_t kMaxSteps = 20;
  for (Plan::Step& step : plan.steps) {
    if (step.moves.empty() || (step.phase != Phase::kSucceeded && step.phase != Phase::kFailed))
      continue;
    plan.earlier.insert(plan.earlier.begin(), Plan::EarlierStep{plan.planned, std::move(step)});
    if (plan.earlier.size() > kMaxSteps) plan.earlier.pop_back();
  }
  return std::move(plan.earlier);
}

// Logs the pending steps of a plan that `next` replaces. A plan that has not begun is refreshed in
// every interval, so its steps count as dropped only if `next` lacks them.
void logDroppedSteps(const Plan& last, const Plan& next, bool was_stopped) {
  const auto unfinished = std::ranges::find_if(last.steps, [](const Plan::Step& step) {
    return step.phase == Phase::kSkipped || step.phase == Phase::kFailed;
  });
  for (const Plan::Step& step : last.steps) {
    if (step.phase != Phase::kPending) continue;
    if (unfinished != last.steps.end()) {
      Reporter::dropped(step, fmt::format("the plan has ended because node {} was not emptied: {}",
                                          unfinished->node.view(), unfinished->message));
    } else if (was_stopped) {
      Reporter::dropped(step, "the plan has ended because rebalancing was stopped");
    } else if (std::ranges::count(next.steps, step.node, &Plan::Step::node) == 0) {
      const auto kept = std::ranges::find(next.kept, step.node.view(), &Plan::Kept::node);
      Reporter::dropped(step, kept == next.kept.end()
                                  ? "the node is gone"
                                  : "the new plan keeps the node: " + kept->message);
    }
  }
}

}  // namespace

Rebalancer::Rebalancer(Cluster& cluster, const base::Clock& clock, scheduling::EventSink& events,
                       base::MetricSink& metrics, const ReleaseManagerFactory& make_release_manager)
    : context_{cluster, clock, config_.rebalancing, Reporter(events, metrics)},
      surges_(make_release_manager(context_)) {}

// ---- what the plan wants ----

bool Rebalancer::isEnabled() const { return settings().mode == RebalancingMode::kEnabled; }

bool Rebalancer::hasStep(Phase phase) const {
  return std::ranges::any_of(plan_.steps, [&](const Plan::Step& step) {
    return step.phase == phase && !step.moves.empty();
  });
}

bool Rebalancer::isOutdated() const {
  return context_.clock.now() >= next_plan_ &&
         (was_stopped_ || hasStep(Phase::kSkipped) || hasStep(Phase::kFailed) ||
          !hasStep(Phase::kPending));
}

// A plan that has begun is kept for as long as it works: the next one might move its pods again.
bool Rebalancer::wantsPlan() const {
  return isOutdated() || (context_.clock.now() >= next_plan_ && !hasStep(Phase::kSucceeded));
}

// The drain of a node starts only if it can be finished.
std::optional<Stop> Rebalancer::whyNotStart(const MoveRules& rules, const NodeDrain& next) const {
  if (!settings().inWindow(context_.clock.wallNow()))
    return Stop{Pause::kWindow, "waiting for the next window"};
  std::size_t moves = context_.history.evictionsOfLastHour() + next.pendingMoves();
  std::size_t empty = empty_nodes_.size();
  for (const NodeDrain& drain : drains_) {
    if (drain.step().phase != Phase::kRunning) continue;
    moves += drain.pendingMoves();
    empty += std::ranges::count(empty_nodes_, drain.step().node) == 0 ? 1 : 0;
  }
  if (std::cmp_greater_equal(empty, settings().max_empty_nodes)) {
    return Stop{
        Pause::kEmptyNodes,
        fmt::format("waiting for the removal of empty nodes, such as {}: maxEmptyNodes is {}",
                    empty_nodes_.empty() ? "" : empty_nodes_.front().view(),
                    settings().max_empty_nodes)};
  }
  if (std::cmp_greater(moves, settings().max_moves_per_hour)) {
    return Stop{Pause::kBudget, fmt::format("waiting for the budget: maxMovesPerHour is {}",
                                            settings().max_moves_per_hour)};
  }
  return context_.in_flight.whyNextWaits(rules);
}

// ---- states ----

base::Duration Rebalancer::idleTime() const { return std::min(kIdleInterval, settings().interval); }

std::optional<Rebalancer::Wait> Rebalancer::whyWait(const MoveRules& rules) const {
  const base::SteadyTime now = context_.clock.now();
  const base::SteadyTime next_look = now + idleTime();
  const auto until_next_plan = [&](std::string text) {
    return Wait{{Pause::kNone, std::move(text)}, next_plan_};
  };
  if (!isEnabled()) return until_next_plan("no pod moves in this mode");
  if (auto stop = context_.in_flight.stop(rules)) return Wait{std::move(*stop), next_look};
  if (was_stopped_) return until_next_plan("waiting for the next plan after a stop");
  if (!no_permission_.empty()) return until_next_plan("no pod can be evicted: " + no_permission_);
  if (!hasStep(Phase::kPending) || isOutdated())
    return until_next_plan("nothing is left to do until the next plan");
  // The former leader may have had no history, and its replacements may not even exist yet.
  if (const base::SteadyTime until = *leads_since_ + settings().interval; now < until)
    return Wait{{Pause::kNone, "a new leader waits one interval before it moves pods"}, until};
  const auto next = std::ranges::find_if(
      drains_, [](const NodeDrain& drain) { return drain.step().phase == Phase::kPending; });
  if (auto stop = whyNotStart(rules, *next)) return Wait{std::move(*stop), next_look};
  return std::nullopt;
}

void Rebalancer::chooseState(const MoveRules& rules) {
  if (hasStep(Phase::kRunning)) return;
  if (settings().mode == RebalancingMode::kDisabled) return enterWithoutPlan();
  std::optional<Wait> wait = whyWait(rules);
  state_ = wait ? State::kWaiting : State::kMoving;
  if (wait) wait_ = std::move(*wait);
  was_stopped_ |= wait && isStop(wait_.why.pause);
}

void Rebalancer::enterWithoutPlan() {
  drains_.clear();
  if (settings().mode != RebalancingMode::kDisabled) {
    state_ = State::kPlanning;
    return;
  }
  state_ = State::kDisabled;
  plan_ = {};
  empty_nodes_.clear();
}

void Rebalancer::configure(config::SchedulerConfig config) {
  const bool changes =
      config.rebalancing != settings() || config.start_first.enabled != config_.start_first.enabled;
  config_ = std::move(config);
  if (!changes) return;
  for (NodeDrain& drain : drains_) {
    if (drain.evictsMore() || drain.step().phase == Phase::kPending)
      drain.end(DrainEnding::kInterrupted, "the configuration has changed");
  }
  discards_coming_plan_ = true;
  next_plan_ = {};
  announced_.clear();
  if (!hasStep(Phase::kRunning)) enterWithoutPlan();
}

std::string Rebalancer::stateText() const {
  if (state_ == State::kDisabled) return "no plan is made in this mode";
  if (!snapshot_error_.empty()) return "waiting to read the cluster's state: " + snapshot_error_;
  // While a later plan is made, the last one is shown with its state.
  if (state_ == State::kPlanning)
    return next_plan_ == base::SteadyTime() ? "making a plan" : plan_.state;
  std::string text = wait_.why.text;
  if (state_ == State::kMoving) {
    const Phase shown = hasStep(Phase::kRunning) ? Phase::kRunning : Phase::kPending;
    const auto step = std::ranges::find(plan_.steps, shown, &Plan::Step::phase);
    text = shown == Phase::kRunning ? "pods are moving" : "checking the next node";
    if (step != plan_.steps.end() && !step->message.empty())
      text += fmt::format(": node {}: {}", step->node.view(), step->message);
  }
  if (!isEnabled()) return text;
  if (const std::string lacks = context_.in_flight.missingPermissions(); !lacks.empty())
    return text + "; one pod moves at a time, because the scheduler " + lacks;
  if (context_.history.failed && hasStep(Phase::kPending) && wait_.why.pause == Pause::kNone)
    return text + "; one pod moves at a time until a move succeeds";
  return text;
}

Rebalancer::Refusals Rebalancer::refusals() const {
  const std::string selectors = config_.start_first.enabled ? unread_for_releases_ : "";
  if (state_ == State::kDisabled) return {{}, {}, selectors};
  return {context_.in_flight.refusedControllers(), isEnabled() ? context_.store.refusal() : "",
          selectors};
}

// ---- one step ----

// Nodes count no matter who emptied them, because a new leader cannot tell the difference.
void Rebalancer::countEmptyNodes(const MoveRules& rules) {
  History& history = context_.history;
  std::erase_if(history.emptied, [&](const auto& emptied) {
    const kubeapi::NodePtr node = rules.node(emptied.first);
    if (node == nullptr || node->meta.uid != emptied.second) return true;
    if (rules.podsToMove(emptied.first) == 0) return false;
    context_.reporter.refilled();
    history.nodes[emptied.first.str()].raise(Backoff::kFailure, "it was emptied, and filled again",
                                             settings().interval, rules.snapshot().taken);
    return true;
  });
  empty_nodes_.clear();
  for (const auto& node : rules.snapshot().objects.all<kubeapi::Node>()) {
    if (staysForPoolMinimum(plan_, node->meta.name)) continue;
    if (history.emptied.contains(node->meta.name) || rules.awaitsRemoval(*node))
      empty_nodes_.push_back(node->meta.name);
  }
}

void Rebalancer::observe(const MoveRules& rules) {
  for (NodeDrain& drain : drains_) drain.observe(rules);
  std::erase_if(drains_, [](const NodeDrain& drain) { return hasEnded(drain.step().phase); });
  context_.in_flight.observe(rules);
  if (state_ != State::kDisabled) countEmptyNodes(rules);
}

// A plan can take longer than a hold waits for its release, so a worker makes it from copies.
void Rebalancer::startPlanning(const MoveRules& rules, const std::stop_token& stop) {
  const auto job = std::make_shared<std::packaged_task<Plan()>>(
      [&cluster = context_.cluster, snapshot = rules.snapshot(), config = config_,
       history = context_.history, last = plan_, stop] {
        return makePlanWithUsage(MoveRules(snapshot, config, history), cluster, last, stop);
      });
  drains_.clear();
  state_ = State::kPlanning;
  discards_coming_plan_ = false;
  planning_since_ = context_.clock.now();
  coming_plan_ = job->get_future();
  context_.cluster.runInBackground([job] { (*job)(); });
}

bool Rebalancer::isPlanning() const {
  return coming_plan_.valid() &&
         coming_plan_.wait_for(base::Duration()) != std::future_status::ready;
}

void Rebalancer::adoptPlan(const MoveRules& rules, const std::stop_token& stop) {
  Plan last = std::exchange(plan_, coming_plan_.get());
  if (isEnabled() && !stop.stop_requested()) logDroppedSteps(last, plan_, was_stopped_);
  plan_.earlier = stepsCarriedOut(std::move(last));
  const base::SteadyTime now = context_.clock.now();
  next_plan_ = now + std::max(settings().interval, kRestPerPlan * (now - planning_since_));
  if (!leads_since_) leads_since_ = now;
  no_permission_.clear();
  was_stopped_ = false;
  context_.reporter.planned();
  const std::unordered_set<Symbol> announced = std::exchange(announced_, {});
  for (Plan::Step& step : plan_.steps) {
    if (step.moves.empty()) continue;
    drains_.emplace_back(plan_, step, context_);
    if (isEnabled()) continue;
    announced_.insert(step.node);
    const kubeapi::NodePtr node = rules.node(step.node);
    if (node != nullptr && !announced.contains(step.node))
      context_.reporter.wouldEmpty(*node, step);
  }
}

void Rebalancer::executePlan(const MoveRules& rules) {
  std::optional<Stop> stop = context_.in_flight.stop(rules);
  was_stopped_ |= stop.has_value();
  bool starts_nodes = !was_stopped_ && isEnabled() && !isOutdated();
  if (!stop && !settings().inWindow(context_.clock.wallNow()))
    stop = {Pause::kWindow, "the window has closed"};
  wait_.why = stop.value_or(Stop());
  int position = 0;
  for (NodeDrain& drain : drains_) {
    if (drain.step().phase == Phase::kRunning) {
      if (stop && drain.evictsMore()) drain.end(DrainEnding::kInterrupted, stop->text);
      drain.act(rules, position == 0);
    } else if (drain.step().phase == Phase::kPending) {
      starts_nodes = starts_nodes && no_permission_.empty() &&
                     position < settings().max_concurrent_nodes && !whyNotStart(rules, drain);
      if (starts_nodes) drain.act(rules, position == 0);
    }
    if (drain.ending() == DrainEnding::kNoPermission) no_permission_ = drain.step().message;
    if (!hasEnded(drain.step().phase)) ++position;
  }
}

bool Rebalancer::needsSnapshot() const {
  if (!context_.history.open.empty() || (isEnabled() && !context_.store.refusal().empty()))
    return true;
  if (state_ == State::kPlanning) return !isPlanning();
  if (state_ != State::kWaiting) return state_ != State::kDisabled;
  if (!context_.history.recent.empty()) return true;
  return context_.clock.now() >= wait_.until || !context_.history.emptied.empty();
}

void Rebalancer::rebalance(const MoveRules& rules, const std::stop_token& stop) {
  if (state_ == State::kPlanning || (state_ == State::kWaiting && wantsPlan())) {
    if (!coming_plan_.valid() || (discards_coming_plan_ && !isPlanning()))
      startPlanning(rules, stop);
    if (!discards_coming_plan_ && !isPlanning()) {
      adoptPlan(rules, stop);
      chooseState(rules);
    }
  } else if (state_ != State::kDisabled) {
    chooseState(rules);
    if (state_ == State::kMoving) executePlan(rules);
    chooseState(rules);
  }
  // Moves also end in other modes. After an error, the next step reads the history and writes it.
  static_cast<void>(context_.store.save());
}

base::Status Rebalancer::work(const std::stop_token& stop) {
  context_.reservations.retry();
  if (state_ == State::kDisabled && !leads_since_) leads_since_ = context_.clock.now();
  const bool surges_due = surges_->isDue(config_.start_first);
  bool rebalances = needsSnapshot();
  // A drain that runs follows its moves without the stored history, but evicts no pod.
  const bool keeps_history = rebalances && (isEnabled() || !context_.history.open.empty());
  base::Status loaded = keeps_history ? context_.store.load() : base::Status();
  if (!loaded.ok()) context_.reporter.error(Error::kApi, loaded.message());
  rebalances = rebalances && (loaded.ok() || hasStep(Phase::kRunning));
  if (!rebalances && !surges_due) return loaded;
  context_.fresh_until = context_.clock.now() + kMaxSnapshotAge;
  const base::Result<snapshot::Snapshot> snapshot = context_.cluster.snapshot();
  if (!snapshot) {
    // The first lists take a moment.
    if (leads_since_ && !snapshot_error_.empty())
      context_.reporter.error(Error::kScheduler, snapshot.error().message());
    return snapshot.error();
  }
  context_.history.forgetOld(snapshot->taken);
  const MoveRules rules(*snapshot, config_, context_.history);
  unread_for_releases_ = snapshot->unread_selectors;
  if (rebalances) observe(rules);
  if (surges_due) surges_->reconcile(rules);
  if (rebalances) rebalance(rules, stop);
  return loaded;
}

// The exception may have left a drain in any state, so only the history counts from here on.
void Rebalancer::recover(const std::string& error) {
  const std::string text = "an internal error has ended the plan: " + error;
  context_.reporter.error(Error::kException, text);
  for (NodeDrain& drain : drains_) drain.abandon(text);
  drains_.clear();
  discards_coming_plan_ = true;
  context_.moving.clear();
  for (InFlightMove& move : context_.history.open) move.has_drain = false;
  if (settings().mode == RebalancingMode::kDisabled) return enterWithoutPlan();
  state_ = State::kWaiting;
  next_plan_ = context_.clock.now() + kAfterException;
  wait_ = {{Pause::kNone, text}, next_plan_};
}

base::Duration Rebalancer::step(const std::stop_token& stop) {
  bool has_thrown = false;
  try {
    snapshot_error_ = work(stop).message();
  } catch (const std::exception& error) {
    has_thrown = true;
    snapshot_error_.clear();
    recover(error.what());
  }
  plan_.mode = config::modeName(settings().mode);
  plan_.state = stateText();
  context_.reporter.missingPermissions(isEnabled() ? context_.in_flight.missingPermissions() : "");
  plan_.missing = missingPods(context_.history);
  surges_->describe(plan_);
  const bool pauses =
      state_ == State::kPlanning ? next_plan_ != base::SteadyTime() : state_ != State::kDisabled;
  context_.reporter.show(plan_, pauses ? wait_.why.pause : Pause::kNone, empty_nodes_.size(),
                         context_.history.open.size());
  if (has_thrown) return reconcilesSurges() ? kSurgeInterval : kAfterException;
  if (!snapshot_error_.empty() || context_.reservations.hasQueuedCalls()) return kRetryInterval;
  const base::Duration longest = reconcilesSurges() ? kSurgeInterval : idleTime();
  if (state_ == State::kDisabled) return longest;
  if (state_ != State::kWaiting) return kMoveInterval;
  return std::clamp<base::Duration>(wait_.until - context_.clock.now(), kMoveInterval, longest);
}

}  // namespace stowage::rebalancing
