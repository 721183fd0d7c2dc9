// What the scheduler takes from the configuration: profiles and extenders. Pure.
#pragma once

#include <cstddef>
#include <vector>

#include "config/scheduler_config.h"
#include "scheduling/extenders/extender_port.h"
#include "scheduling/framework/profile.h"

namespace stowage::scheduler_cmd {

// NodeResourcesFit ignores the resources that extenders manage alone (ignoredByScheduler), and
// DefaultPreemption learns which namespaces are routed.
std::vector<scheduling::Profile> schedulingProfiles(const config::SchedulerConfig& config);
// Positions in the configuration's `extenders` in the order in which they are asked: those that may
// be ignored come last. Source: kube-scheduler scheduler.go (buildExtenders), v1.36.3.
std::vector<std::size_t> extenderOrder(const config::SchedulerConfig& config);
// Returns the extenders in the order of extenderOrder().
std::vector<scheduling::ExtenderSpec> extenderSpecs(const config::SchedulerConfig& config);

}  // namespace stowage::scheduler_cmd
