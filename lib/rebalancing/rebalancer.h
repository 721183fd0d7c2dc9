// Rebalancer: makes a plan now and then, and empties its nodes within the windows and budgets
// (docs/rebalancing.md). It has no thread and no I/O of its own: the leading scheduler calls step()
// on a thread apart from the scheduling thread, and tests call it on a virtual clock. Not thread
// safe. Ownership: cluster, clock and sinks outlive it.
#pragma once

#include <list>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "rebalancing/node_drain.h"

namespace stowage::rebalancing {

class Rebalancer {
 public:
  Rebalancer(Cluster& cluster, const base::Clock& clock, scheduling::EventSink& events,
             base::MetricSink& metrics);

  // Other settings of `rebalancing` end the plan. Moves under way go on.
  void configure(config::SchedulerConfig config);
  // Does what is due, and returns the time until the next call. `stop` ends the search for a plan.
  base::Duration step(const std::stop_token& stop = {});
  [[nodiscard]] const Plan& plan() const { return plan_; }

 private:
  [[nodiscard]] const config::RebalancingConfig& settings() const { return config_.rebalancing; }
  [[nodiscard]] bool hasStep(Phase phase) const;
  [[nodiscard]] bool wantsPlan() const;
  [[nodiscard]] bool mayMove() const;
  [[nodiscard]] Pause pauseBefore(const NodeDrain& next) const;
  [[nodiscard]] std::string state() const;
  base::Duration work(const std::stop_token& stop);
  void countEmptyNodes(const MoveRules& rules);
  void replan(const MoveRules& rules, const std::stop_token& stop);
  void carryOut(const MoveRules& rules);

  DrainContext context_;
  config::SchedulerConfig config_;
  Plan plan_;
  std::list<NodeDrain> drains_;  // for the steps that have not ended, in their order
  bool reconfigured_ = true;     // since the plan
  bool is_new_plan_ = false;     // carryOut() has not seen it yet
  std::optional<base::SteadyTime> leads_since_;
  base::SteadyTime next_plan_{};
  Pause pause_ = Pause::kNone;
  std::vector<Symbol> empty_nodes_;
};

}  // namespace stowage::rebalancing
