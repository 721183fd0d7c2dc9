// Estimates what the rebalancer would free, with the rebalancer's own rules and planner. A pure
// function.
#pragma once

#include <optional>
#include <string>

#include "config/scheduler_config.h"
#include "planning/questions/next_steps.h"
#include "snapshot/progress.h"

namespace stowage::kubectl {

struct RebalancerSettings {
  std::optional<config::SchedulerConfig> config = {};  // Without it, the defaults apply.
  // The label selectors from the command line. If one is empty, the configured selector applies.
  std::string node_selector = {};
  std::string removable_nodes = {};
};

struct RebalancerEstimate {
  planning::NextStep plan = {};
  // The reason why the rebalancer would not empty a node that the plan for manual drains removes.
  std::optional<planning::Blocker> obstacle = {};
};

// Assumes that rebalancing is enabled for all namespaces except kube-system, with the options and
// prices of `scope`. `manual` is the saving of the plan for manual drains. For a large cluster, the
// planner is not run again, and the estimate is the part of `manual` that the rebalancer's rules
// allow.
RebalancerEstimate estimateRebalancer(const planning::SavingScope& scope,
                                      const RebalancerSettings& settings,
                                      const planning::Saving& manual,
                                      const snapshot::Progress& progress);

}  // namespace stowage::kubectl
