// Rebalancer: makes a plan now and then, and empties its nodes within the guarantees, windows and
// budgets of docs/guides/rebalancing.md. It has no thread or I/O of its own: the leading scheduler
// calls step() on a thread apart from the scheduling thread, and tests call it on a virtual clock.
// Not thread safe. Ownership: cluster, clock and sinks outlive it.
//
//   Disabled ─ another mode ─► Planning ─► chooseState() ─ a node may start ─► Moving
//                                 ▲          │   ▲   ▲                           │
//                                 │          ▼   │   └── no drain is running ────┘
//                                 └─ due ─ Waiting(why, until)
//
// Waiting ends at `until` at the latest. Moving ends by the deadlines of NodeDrain. In each state,
// InFlightMoves follows the pods that are missing, and the ReleaseManager those that are released.
#pragma once

#include <cstdint>
#include <future>
#include <list>
#include <optional>
#include <stop_token>
#include <string>
#include <unordered_set>
#include <vector>

#include "rebalancing/node_drain.h"
#include "rebalancing/release_manager.h"

namespace stowage::rebalancing {

class Rebalancer {
 public:
  Rebalancer(Cluster& cluster, const base::Clock& clock, scheduling::EventSink& events,
             base::MetricSink& metrics, const ReleaseManagerFactory& make_release_manager);
  Rebalancer(const Rebalancer&) = delete;
  Rebalancer& operator=(const Rebalancer&) = delete;

  // A change to `rebalancing`, or turning `startFirst` on or off, ends the plan. Running moves
  // continue.
  void configure(config::SchedulerConfig config);
  // Does what is due, and returns the time until the next call. `stop` ends the search for a plan.
  base::Duration step(const std::stop_token& stop = {});
  [[nodiscard]] const Plan& plan() const { return plan_; }
  // The mode is Disabled, and no move is left to follow.
  [[nodiscard]] bool isOff() const { return state_ == State::kDisabled && !needsSnapshot(); }
  // startFirst is on, or has left pods to reconcile.
  [[nodiscard]] bool reconcilesSurges() const {
    return config_.start_first.enabled || surges_->isBusy();
  }
  // Returns whether the next step should follow without a pause, because evictions are being held.
  [[nodiscard]] bool isUrgent() const { return surges_->isUrgent(); }

  // The requests that the current mode needs and the API server refuses. A field is empty if there
  // are none.
  struct Refusals {
    std::string controllers;  // The plural names of the refused resources.
    std::string history;
    std::string selectors;  // what startFirst reads
  };
  [[nodiscard]] Refusals refusals() const;

 private:
  enum class State : std::uint8_t { kDisabled, kPlanning, kWaiting, kMoving };
  struct Wait {
    Stop why;
    base::SteadyTime until;
  };

  [[nodiscard]] const config::RebalancingConfig& settings() const { return config_.rebalancing; }
  [[nodiscard]] bool isEnabled() const;
  [[nodiscard]] bool hasStep(Phase phase) const;
  [[nodiscard]] bool isOutdated() const;
  [[nodiscard]] bool wantsPlan() const;
  [[nodiscard]] bool needsSnapshot() const;
  [[nodiscard]] base::Duration idleTime() const;
  [[nodiscard]] std::optional<Stop> whyNotStart(const MoveRules& rules,
                                                const NodeDrain& next) const;
  [[nodiscard]] std::optional<Wait> whyWait(const MoveRules& rules) const;
  [[nodiscard]] std::string stateText() const;
  void chooseState(const MoveRules& rules);
  void enterWithoutPlan();
  base::Status work(const std::stop_token& stop);
  void rebalance(const MoveRules& rules, const std::stop_token& stop);
  void observe(const MoveRules& rules);
  void countEmptyNodes(const MoveRules& rules);
  void startPlanning(const MoveRules& rules, const std::stop_token& stop);
  [[nodiscard]] bool isPlanning() const;
  void adoptPlan(const MoveRules& rules, const std::stop_token& stop);
  void executePlan(const MoveRules& rules);
  void recover(const std::string& error);

  config::SchedulerConfig config_;
  DrainContext context_;
  const std::unique_ptr<ReleaseManager> surges_;
  std::string unread_for_releases_;
  State state_ = State::kDisabled;
  Wait wait_;                   // Applies in the state kWaiting.
  std::string snapshot_error_;  // why the last step could not look at the cluster; empty: it could

  Plan plan_;
  std::future<Plan> coming_plan_;
  base::SteadyTime planning_since_{};
  bool discards_coming_plan_ = false;  // It was started with another configuration.
  std::list<NodeDrain> drains_;        // for the steps that have not ended, in their order
  base::SteadyTime next_plan_{};
  std::string no_permission_;  // why a drain of this plan could evict no pod
  // A failure in the cluster has paused this plan, so it may be outdated.
  bool was_stopped_ = false;
  std::optional<base::SteadyTime> leads_since_;
  std::unordered_set<Symbol> announced_;  // nodes of the last plan in mode DryRun
  std::vector<Symbol> empty_nodes_;
};

}  // namespace stowage::rebalancing
