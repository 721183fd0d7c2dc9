#include "check/scheduler_needs.h"

#include <fmt/format.h>

#include "drains/webhook_self_test.h"
#include "rebalancing/history.h"
#include "snapshot/controllers.h"

namespace stowage::check {
namespace {

constexpr const char* kPreemption = "scheduler.rbac.preemption=true";
constexpr const char* kVolumes = "scheduler.rbac.volumes=true";
constexpr const char* kForVolumes = "pods with persistent volumes";
constexpr const char* kPodGroups = "scheduler.podGroups.enabled=true";
constexpr const char* kForGangs = "gangs with such a PodGroup";
constexpr const char* kRebalancing = "scheduler.rbac.rebalancing=on";
constexpr const char* kForMoves = "rebalancing in mode Enabled";

std::vector<RequiredPermission> needsOfEveryScheduler() {
  return {{"list", "", "pods", "", ""},
          {"watch", "", "pods", "", ""},
          {"get", "", "pods", "", ""},
          {"list", "", "nodes", "", ""},
          {"watch", "", "nodes", "", ""},
          {"list", "", "namespaces", "", ""},
          {"watch", "", "namespaces", "", ""},
          {"create", "", "pods/binding", "", ""},
          {"patch", "", "pods/status", "", ""},
          {"create", "events.k8s.io", "events", "", ""},
          {"delete", "", "pods", "preemption", kPreemption},
          {"list", "policy", "poddisruptionbudgets", "preemption", kPreemption},
          {"list", "", "persistentvolumeclaims", kForVolumes, kVolumes},
          {"patch", "", "persistentvolumeclaims", kForVolumes, kVolumes},
          {"list", "", "persistentvolumes", kForVolumes, kVolumes},
          {"patch", "", "persistentvolumes", kForVolumes, kVolumes},
          {"list", "storage.k8s.io", "storageclasses", kForVolumes, kVolumes},
          {"list", "storage.k8s.io", "csinodes", kForVolumes, kVolumes},
          {"list", "storage.k8s.io", "csidrivers", kForVolumes, kVolumes},
          {"list", "storage.k8s.io", "csistoragecapacities", kForVolumes, kVolumes},
          {"list", "storage.k8s.io", "volumeattachments", kForVolumes, kVolumes},
          {"list", "scheduling.k8s.io", "podgroups", kForGangs, kPodGroups, false,
           "podgroups.scheduling.k8s.io"},
          {"patch", "scheduling.k8s.io", "podgroups/status", kForGangs, kPodGroups, false,
           "podgroups.scheduling.k8s.io/status"},
          {"list", "scheduling.x-k8s.io", "podgroups", kForGangs, kPodGroups, false,
           "podgroups.scheduling.x-k8s.io"},
          {"list", "scheduling.volcano.sh", "podgroups", kForGangs, kPodGroups, false,
           "podgroups.scheduling.volcano.sh"},
          {"patch", "scheduling.volcano.sh", "podgroups", kForGangs, kPodGroups, false,
           "podgroups.scheduling.volcano.sh"},
          {"list", "", "resourcequotas", "counting quotas for gangs", kPodGroups},
          {"list", "batch", "jobs", "counting failed indexes for gangs", kPodGroups}};
}

void addWorkloadNeeds(std::vector<RequiredPermission>& needs) {
  for (const auto& [group, resource] :
       {std::pair("", "services"), {"apps", "replicasets"}, {"apps", "statefulsets"}})
    needs.push_back({"list", group, resource, "replicas and node-bound pods",
                     "scheduler.rbac.defaultSpreading=on", false, resource,
                     "replicas can share a node, and a stopped database can lose its room"});
}

void addDeviceNeeds(std::vector<RequiredPermission>& needs) {
  for (const char* resource :
       {"resourceclaims", "resourceslices", "deviceclasses", "devicetaintrules"})
    needs.push_back({"list", "resource.k8s.io", resource, "nodes with DRA devices",
                     "scheduler.rbac.devices=true", false, resource,
                     "plain pods can fill GPU nodes"});
  const auto add = [&](const char* verb, const char* resource) {
    needs.push_back({verb, "resource.k8s.io", resource, "pods with resource claims",
                     "scheduler.resourceClaims.enabled=true", false, resource,
                     "they can stay pending"});
  };
  for (const char* verb : {"patch", "get", "update", "create", "delete"})
    add(verb, "resourceclaims");
  for (const char* resource : {"resourceclaims/status", "resourceclaims/binding"}) {
    for (const char* verb : {"patch", "update"}) add(verb, resource);
  }
}

// A dry run does no harm without these permissions, so lacking them is an error only in mode
// Enabled.
void addControllerNeeds(bool enabled, std::vector<RequiredPermission>& needs) {
  using snapshot::ControllerKind;
  for (const snapshot::ControllerResource& kind : snapshot::kControllerResources) {
    const bool pods_stay =
        kind.id == ControllerKind::kStatefulSet || kind.id == ControllerKind::kJob;
    const std::string consequence =
        fmt::format("{}{}", enabled ? "one pod moves at a time, and " : "",
                    pods_stay ? "the pods of such workloads stay"
                              : "the rebalancer sees neither replica counts nor held rollouts");
    for (const char* verb : {"list", "watch"})
      needs.push_back({verb, kind.group, kind.plural,
                       enabled ? kForMoves : "rebalancing in mode DryRun", kRebalancing, enabled,
                       kind.plural, consequence});
  }
}

void addHistoryNeeds(const config::LeaderElectionConfig& lease,
                     std::vector<RequiredPermission>& needs) {
  const std::string& ns = lease.resource_namespace;
  const std::string name = rebalancing::historyName(lease.resource_name);
  for (const char* verb : {"create", "patch"})
    needs.push_back({verb, "", "configmaps", kForMoves, kRebalancing, true,
                     fmt::format("the ConfigMap {}/{}", ns, name),
                     "one pod moves at a time, and a new leader forgets the backoffs and the "
                     "hourly budget",
                     ns, name});
}

void addStartFirstNeeds(std::vector<RequiredPermission>& needs) {
  const auto add = [&](const char* verb, const char* group, const char* resource,
                       const char* consequence = "no new pod starts first") {
    needs.push_back({verb, group, resource, "startFirst", "scheduler.rbac.startFirst=on", true,
                     resource, consequence});
  };
  add("patch", "", "pods");
  for (const char* verb : {"list", "watch"}) {
    add(verb, "apps", "deployments");
    add(verb, "apps", "replicasets");
    add(verb, "", "services");
    add(verb, "networking.k8s.io", "networkpolicies");
    add(verb, "autoscaling", "horizontalpodautoscalers",
        "a surge can make an autoscaler add a replica permanently");
    add(verb, "apps", "statefulsets", "surge pods can use quota that these workloads need");
    add(verb, "batch", "jobs", "surge pods can use quota that these workloads need");
  }
}

void addWebhookNeeds(std::vector<RequiredPermission>& needs) {
  const std::string pod(drains::kSelfTestPod);
  needs.push_back({"create", "", "pods/eviction", "the eviction webhook's self-test", "", true,
                   "pods/eviction for the pod " + pod, "the scheduler treats the webhook as broken",
                   "", pod});
  needs.push_back({"watch", "policy", "poddisruptionbudgets", "the eviction webhook", kPreemption,
                   true, "poddisruptionbudgets", "evictions do not wait for new pods"});
}

}  // namespace

std::vector<RequiredPermission> needsOf(const base::Result<config::SchedulerConfig>& config,
                                        bool serves_webhook) {
  using config::RebalancingMode;
  std::vector<RequiredPermission> needs = needsOfEveryScheduler();
  addWorkloadNeeds(needs);
  addDeviceNeeds(needs);
  const RebalancingMode mode = config ? config->rebalancing.mode : RebalancingMode::kDisabled;
  if (mode == RebalancingMode::kEnabled) {
    needs.push_back({"create", "", "pods/eviction", kForMoves, kRebalancing, true, "pods/eviction",
                     "no pod moves"});
    addHistoryNeeds(config->leader_election, needs);
  }
  if (mode != RebalancingMode::kDisabled) {
    addControllerNeeds(mode == RebalancingMode::kEnabled, needs);
    needs.push_back({"get", "", "configmaps", "rebalancing beside Cluster Autoscaler", kRebalancing,
                     false, "kube-system/cluster-autoscaler-status",
                     "plans ignore the minimum sizes of node groups", "kube-system",
                     "cluster-autoscaler-status"});
  }
  if (serves_webhook || (config && config->start_first.enabled)) addStartFirstNeeds(needs);
  if (serves_webhook) addWebhookNeeds(needs);
  if (config && config->hot_nodes.enabled)
    needs.push_back({"list", "metrics.k8s.io", "nodes", "hotNodes", "scheduler.rbac.hotNodes=on",
                     true, "nodes.metrics.k8s.io"});
  return needs;
}

}  // namespace stowage::check
