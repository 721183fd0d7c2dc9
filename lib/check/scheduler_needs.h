// The permissions that a scheduler needs for its configuration.
#pragma once

#include <string>
#include <vector>

#include "config/scheduler_config.h"

namespace stowage::check {

// A permission that the chart grants to the scheduler (charts/stowage/templates/_rules.tpl).
struct RequiredPermission {
  const char* verb;
  const char* group;
  const char* resource;     // It may include a subresource, as in "pods/binding".
  const char* purpose;      // The feature that needs it. It is empty if the scheduler always does.
  const char* value;        // The chart value that grants it. It is empty if the chart always does.
  bool configured = false;  // The configuration turns the feature on.
  std::string shown_as = resource;
  std::string consequence = {};  // What happens without the permission.
  std::string ns = {};           // It is empty for all namespaces.
  std::string name = {};         // It is empty for all objects.
};

// If the configuration could not be read, returns what every scheduler needs.
std::vector<RequiredPermission> needsOf(const base::Result<config::SchedulerConfig>& config,
                                        bool serves_webhook);

}  // namespace stowage::check
