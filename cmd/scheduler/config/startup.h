// Turns the options and configuration files into validated Settings, or into an error that tells
// the user what to fix. It only reads files, and starts no threads or connections.
#pragma once

#include <string>

#include "base/status.h"
#include "cmd/scheduler/config/options.h"
#include "config/scheduler_config.h"
#include "k8sclient/config/client_config.h"
#include "k8sclient/events/event_record.h"

namespace stowage::scheduler_cmd {

struct Settings {
  Options options;
  config::SchedulerConfig config;
  std::string config_text;  // The contents of the configuration file.
  k8sclient::ClientConfig client;
  std::string lease_namespace;
};

// Returns the flags that override the configuration file.
config::ConfigOverrides overridesOf(const Options& options);
base::Result<Settings> loadSettings(const Options& options);
// Returns a reference to the scheduler's Lease. Events about the scheduler itself refer to that
// Lease, even without leader election.
k8sclient::ObjectReference leaseOf(const Settings& settings);

}  // namespace stowage::scheduler_cmd
