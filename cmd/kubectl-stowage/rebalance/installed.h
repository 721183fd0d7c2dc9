// What the API server shows of an installed rebalancer: its configuration, history and events.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "config/scheduler_config.h"
#include "k8sclient/rest/api_client.h"
#include "rebalancing/history.h"

namespace stowage::kubectl {

// Returns the name of the scheduler's ConfigMap, or "" if the Deployment mounts none.
std::string mountedConfigName(const nlohmann::json& deployment);

// From the ConfigMap that the Deployment of a scheduler mounts.
base::Result<config::SchedulerConfig> mountedConfig(k8sclient::ApiClient& api,
                                                    const nlohmann::json& deployment);

bool servesEvictionWebhook(const nlohmann::json& deployment);

struct InstalledScheduler {
  config::SchedulerConfig config;
  bool ready = false;  // any replica
  bool serves_webhook = false;
};
// The chart's scheduler in `ns`, or in any namespace if that is empty.
// nullopt: no scheduler is installed.
base::Result<std::optional<InstalledScheduler>> installedScheduler(k8sclient::ApiClient& api,
                                                                   const std::string& ns);

// What the scheduler with this configuration has stored; empty if it has stored nothing.
base::Result<rebalancing::History> storedHistory(k8sclient::ApiClient& api,
                                                 const config::SchedulerConfig& config);

struct NodeProgress {
  base::WallTime time;
  std::string node;
  std::string reason;
  std::string note;
};
// The last event of each node that the rebalancer has worked on, the newest first.
base::Result<std::vector<NodeProgress>> recentProgress(k8sclient::ApiClient& api);

}  // namespace stowage::kubectl
