// The permissions that a scheduler needs for its configuration.
#pragma once

#include <string>
#include <vector>

#include "config/scheduler_config.h"

namespace stowage::kubectl {

// What the chart's role of the scheduler grants (charts/stowage/templates/_rules.tpl).
struct Need {
  const char* verb;
  const char* group;
  const char* resource;  // with its subresource
  const char* purpose;   // "": nothing works without it
  const char* value;
  bool configured = false;
  std::string shown_as = resource;
  std::string cost = {};
  std::string ns = {};    // "": in all namespaces
  std::string name = {};  // "": of all objects
};

// If the configuration could not be read, returns what every scheduler needs.
std::vector<Need> needsOf(const base::Result<config::SchedulerConfig>& config, bool serves_webhook);

}  // namespace stowage::kubectl
