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
  // The selectors of the command line. Empty ones leave those of the configuration in place.
  std::string node_selector = {};
  std::string removable_nodes = {};
};

struct RebalancerEstimate {
  planning::NextStep plan = {};
  // A rule that stops the rebalancer from emptying a node that the manual plan removes.
  std::optional<planning::Blocker> obstacle = {};
};

// Assumes that all namespaces but kube-system take part, and that the rebalancer has the options
// and prices of the scope. A large cluster gets no second plan: the estimate is then the part of
// the `manual` plan that the rebalancer's rules allow.
RebalancerEstimate estimateRebalancer(const planning::SavingScope& scope,
                                      const RebalancerSettings& settings,
                                      const planning::Saving& manual,
                                      const snapshot::Progress& progress);

}  // namespace stowage::kubectl
