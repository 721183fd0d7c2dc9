// Converts the configuration into the scheduler's profiles and extenders. Pure functions.
#pragma once

#include <cstddef>
#include <vector>

#include "config/scheduler_config.h"
#include "scheduling/extenders/extender_port.h"
#include "scheduling/framework/profile.h"

namespace stowage::scheduler_cmd {

// Also tells NodeResourcesFit to ignore the resources that only extenders manage
// (ignoredByScheduler), and tells DefaultPreemption which namespaces are routed to Stowage.
std::vector<scheduling::Profile> schedulingProfiles(const config::SchedulerConfig& config);
// Returns the indexes of the configured extenders in the order in which they are called. Ignorable
// extenders come last, as in kube-scheduler's buildExtenders (scheduler.go, v1.36.3).
std::vector<std::size_t> extenderOrder(const config::SchedulerConfig& config);
// Returns the extenders in the order of extenderOrder().
std::vector<scheduling::ExtenderSpec> extenderSpecs(const config::SchedulerConfig& config);

}  // namespace stowage::scheduler_cmd
