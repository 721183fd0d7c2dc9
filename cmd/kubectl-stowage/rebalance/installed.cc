#include "cmd/kubectl-stowage/rebalance/installed.h"

#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>
#include <set>

#include "base/text.h"
#include "cmd/kubectl-stowage/cluster_messages.h"
#include "cmd/kubectl-stowage/group/group_reader.h"
#include "cmd/kubectl-stowage/json_fields.h"
#include "rebalancing/reporter.h"
#include "scheduling/framework/registry.h"

namespace stowage::kubectl {
namespace {

base::Result<nlohmann::json> getJson(k8sclient::ApiClient& api, const std::string& what,
                                     const std::string& path, k8sclient::Query query = {}) {
  const auto answer = api.get(path, {.query = std::move(query)}, {});
  if (!answer) return base::fail(failed(what, answer.error()));
  return nlohmann::json::parse(*answer, nullptr, false);
}

}  // namespace

std::string mountedConfigName(const nlohmann::json& deployment) {
  for (const nlohmann::json& volume : fieldAt(deployment, "/spec/template/spec/volumes")) {
    if (textAt(volume, "/name") == "config") return textAt(volume, "/configMap/name");
  }
  return {};
}

base::Result<config::SchedulerConfig> mountedConfig(k8sclient::ApiClient& api,
                                                    const nlohmann::json& deployment) {
  const std::string name = mountedConfigName(deployment);
  if (name.empty())
    return base::fail(base::invalid("the scheduler's Deployment mounts no ConfigMap as config"));
  const auto map =
      getJson(api, "reading the scheduler's ConfigMap",
              k8sclient::resourcePath({"", "v1", "configmaps"},
                                      textAt(deployment, "/metadata/namespace"), name));
  if (!map) return base::fail(map.error());
  auto config = config::loadSchedulerConfig(textAt(*map, "/data/scheduler.yaml"),
                                            "ConfigMap " + name, scheduling::pluginCatalogue());
  if (config && config->leader_election.resource_namespace.empty())
    config->leader_election.resource_namespace = textAt(deployment, "/metadata/namespace");
  return config;
}

bool servesEvictionWebhook(const nlohmann::json& deployment) {
  const nlohmann::json& spec = fieldAt(deployment, "/spec/template/spec");
  return containerFlag(spec, "--eviction-webhook-port").value_or("0") != "0";
}

base::Result<std::optional<InstalledScheduler>> installedScheduler(k8sclient::ApiClient& api,
                                                                   const std::string& ns) {
  const auto list = getJson(
      api, "looking for the scheduler", k8sclient::resourcePath({"apps", "v1", "deployments"}, ns),
      {{"labelSelector",
        "app.kubernetes.io/part-of=stowage,app.kubernetes.io/component=scheduler"}});
  if (!list) return base::fail(list.error());
  const nlohmann::json& items = fieldAt(*list, "/items");
  if (items.empty() && !ns.empty())
    return base::fail(
        base::invalid("-n names the scheduler's namespace, and " + ns + " has no scheduler"));
  if (items.empty()) return std::nullopt;
  if (items.size() > 1)
    return base::fail(
        base::invalid("several schedulers are installed; -n selects one by its namespace"));
  auto config = mountedConfig(api, items.front());
  if (!config) return base::fail(config.error());
  return InstalledScheduler{std::move(*config), fieldAt(items.front(), "/status/readyReplicas") > 0,
                            servesEvictionWebhook(items.front())};
}

base::Result<rebalancing::History> storedHistory(k8sclient::ApiClient& api,
                                                 const config::SchedulerConfig& config) {
  const config::LeaderElectionConfig& lease = config.leader_election;
  if (lease.resource_namespace.empty()) return {};
  const auto map =
      getJson(api, "reading the rebalancer's history",
              k8sclient::resourcePath({"", "v1", "configmaps"}, lease.resource_namespace,
                                      rebalancing::historyName(lease.resource_name)));
  if (!map && map.error().code() == base::Code::kNotFound) return {};
  if (!map) return base::fail(map.error());
  return rebalancing::historyFromJson(
      jsonFromCluster(textAt(*map, (std::string("/data/") + rebalancing::kHistoryKey).c_str())));
}

base::Result<std::vector<NodeProgress>> recentProgress(k8sclient::ApiClient& api) {
  const auto list = getJson(
      api, "listing events", k8sclient::resourcePath({"", "v1", "events"}, "default"),
      {{"fieldSelector",
        std::string("involvedObject.kind=Node,reason!=RebalancePlanned,reportingComponent=") +
            rebalancing::kRebalancer}});
  if (!list) return base::fail(list.error());
  std::vector<NodeProgress> events;
  for (const nlohmann::json& event : fieldAt(*list, "/items")) {
    auto time = base::parseTime(textAt(event, "/series/lastObservedTime"));
    if (!time) time = base::parseTime(textAt(event, "/eventTime"));
    events.push_back({time.value_or(base::WallTime()), textAt(event, "/involvedObject/name"),
                      textAt(event, "/reason"), fromCluster(textAt(event, "/message"))});
  }
  std::ranges::stable_sort(events, std::greater(), &NodeProgress::time);
  std::set<std::string> seen;
  std::erase_if(events, [&](const NodeProgress& each) { return !seen.insert(each.node).second; });
  return events;
}

}  // namespace stowage::kubectl
