// Reads the configuration, history and events of the installed rebalancer from the API server.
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

// Reads the configuration from the ConfigMap that the scheduler's Deployment mounts.
base::Result<config::SchedulerConfig> mountedConfig(k8sclient::ApiClient& api,
                                                    const nlohmann::json& deployment);

bool servesEvictionWebhook(const nlohmann::json& deployment);

struct InstalledScheduler {
  config::SchedulerConfig config;
  bool ready = false;  // At least one replica is ready.
  bool serves_webhook = false;
};
// Finds the chart's scheduler in `ns`, or in any namespace if `ns` is empty. Returns nullopt if no
// scheduler is installed.
base::Result<std::optional<InstalledScheduler>> installedScheduler(k8sclient::ApiClient& api,
                                                                   const std::string& ns);

// Reads the rebalancer's history from its ConfigMap. The history is empty if none is stored.
base::Result<rebalancing::History> storedHistory(k8sclient::ApiClient& api,
                                                 const config::SchedulerConfig& config);

struct NodeProgress {
  base::WallTime time;
  std::string node;
  std::string reason;
  std::string note;
};
// Returns the rebalancer's last event for each node, with the newest first.
base::Result<std::vector<NodeProgress>> recentProgress(k8sclient::ApiClient& api);

}  // namespace stowage::kubectl
