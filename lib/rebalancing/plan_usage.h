// How the rebalancer reads the usage of pods for a plan, and applies it while the plan runs.
#pragma once

#include <memory>
#include <string>

#include "rebalancing/cluster.h"
#include "rebalancing/plan.h"

namespace stowage::rebalancing {

// Makes a plan with a new sample and Cluster Autoscaler's present status. While either is
// temporarily unavailable, that of the `last` plan is safer than none.
Plan makePlanWithUsage(const MoveRules& rules, Cluster& cluster, const Plan& last,
                       const std::stop_token& stop);

// Returns the plan's sample, in which each replacement has the usage of the pod that it replaced.
std::shared_ptr<const snapshot::UsageSample> usageAfterMoves(const MoveRules& rules,
                                                             const Plan& plan);

// Pods may have arrived on the targets of `next` since the plan was made. Returns which target
// would now be overloaded, or an empty string.
std::string whyMemoryIsShort(const MoveRules& rules, const Plan& plan, const Plan::Step& next);

}  // namespace stowage::rebalancing
