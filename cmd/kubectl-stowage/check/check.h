// Check: what is wrong with the schedulers of a cluster, and what to do next. Plain values; pure
// functions. check_reader.h reads what they need.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "cmd/kubectl-stowage/rebalance/webhook_probe.h"
#include "config/rebalancing_config.h"
#include "kubeapi/event.h"
#include "kubeapi/lease.h"
#include "kubeapi/node.h"
#include "kubeapi/pod.h"
#include "rebalancing/move_rules.h"
#include "rebalancing/plan.h"
#include "snapshot/snapshot.h"

namespace stowage::kubectl {

// The chart refuses older versions of Kubernetes.
inline constexpr int kOldestServerMinor = 34;

enum class Severity : std::uint8_t { kGood, kNote, kWrong };
std::string_view nameOf(Severity severity);  // "wrong"

struct CheckFinding {
  Severity severity = Severity::kNote;
  std::string check;  // "leader", "permissions", ...: stable
  std::string text;
  std::string next;                        // what to do; empty: nothing
  std::vector<std::string> commands = {};  // that do it
};

// One installation of a program of Stowage.
struct InstalledProgram {
  std::string component;  // "scheduler" or "operator"
  std::string ns;
  std::string name;     // of its Deployment and of its Lease
  std::string version;  // "": not known
  std::string account;  // its service account
  std::size_t ready = 0;
  std::size_t pods = 0;
  kubeapi::LeasePtr lease;                                    // null: there is none
  bool lease_unread = false;                                  // then it may exist
  std::optional<config::RebalancingConfig> rebalancing = {};  // of a scheduler, if it could be read
  std::vector<stowage::rebalancing::Plan::Missing> missing = {};  // after its moves
  bool may_patch_pods = true;                                     // also if that is not known
  std::vector<std::string> profiles = {};  // the names of a scheduler, if they could be read
  config::StartFirstConfig start_first = {};
  bool serves_webhook = false;
  bool all_namespaces = false;
  bool has_own_config = false;  // It uses scheduler.existingConfigMap.
  std::string release = {};     // It is empty unless Helm manages the Deployment.
  std::string release_namespace = {};

  [[nodiscard]] bool movesPods() const {
    return rebalancing && rebalancing->mode == config::RebalancingMode::kEnabled;
  }
};

// Something that the scheduler asks of the API server, and whether it may.
struct Permission {
  std::string text;     // "list nodes"
  std::string purpose;  // "pods with persistent volumes"; empty: nothing works without it
  std::string value;    // of the chart, that grants it; empty: always granted
  bool allowed = true;
  bool configured = false;  // the configuration turns its purpose on
  std::string cost = {};    // what the purpose loses without it; empty: everything
};
struct ProgramPermissions {
  std::string program;  // "stowage-system/stowage-scheduler"
  std::vector<Permission> permissions;
};

struct DefinitionState {
  bool exists = false;
  bool established = false;
  bool serves_version = false;  // that this plugin uses
};

// A MutatingAdmissionPolicy of the chart.
struct RoutingPolicy {
  std::string name;                   // "DEPLOYMENT.NAMESPACE" of its scheduler
  std::string scheduler;              // the schedulerName that it sets
  std::vector<std::string> excluded;  // namespaces
  bool lacks_binding = false;         // false if the bindings could not be read
  bool all_namespaces = false;
};
struct RoutingState {
  bool served = false;  // whether the API server has such policies
  std::vector<RoutingPolicy> policies;
};

// The ValidatingAdmissionPolicy by which AKS Automatic refuses the pods of other schedulers.
inline constexpr const char* kAksSchedulerPolicy = "aks-managed-custom-scheduler";
enum class PolicyEffect : std::uint8_t {
  kAbsent,
  kUnread,
  kMayDeny,      // it exists, and its bindings could not be read
  kNotEnforced,  // no binding has the action Deny
  kDenies,
};

// The programs other than Stowage that evict pods in order to save nodes.
struct PodMovers {
  std::vector<std::string> consolidating_pools = {};  // NodePools of Karpenter
  std::vector<std::string> when_empty_pools = {};
  bool cluster_autoscaler = false;      // It runs, and removes nodes that are not empty.
  std::string descheduler = {};         // The name of its workload.
  bool autoscaler_unread = false;       // Cluster Autoscaler may run outside the cluster.
  std::string allowed_schedulers = {};  // Cluster Autoscaler's --allowed-scheduler-names.
};

// A ValidatingWebhookConfiguration that has Stowage's eviction webhook.
struct WebhookConfiguration {
  std::string name;
  std::string service_namespace;            // It is empty if the webhook has a URL.
  std::optional<base::WallTime> ca_expiry;  // It is absent if the caBundle has no certificate.
};

struct CheckInput {
  base::WallTime now;
  int server_minor = 0;  // 37 is 1.37; 0: not known
  std::string own_version;
  std::vector<InstalledProgram> programs;
  bool programs_unread = false;  // then there may be some
  std::vector<ProgramPermissions> permissions;
  std::optional<DefinitionState> definition;  // of StatefulGroups; nullopt: it could not be read
  std::optional<RoutingState> routing;        // nullopt: it could not be read
  std::vector<kubeapi::EventPtr> scheduled;   // events with the reason Scheduled
  std::vector<std::string> unread;            // what could not be read, a sentence each
  PolicyEffect aks_policy = PolicyEffect::kAbsent;
  snapshot::FullNodeSigns full_node_signs = {};  // from DaemonSets and events
  // Karpenter's NodePools without a terminationGracePeriod, and the drifted nodes whose NodeClaims
  // have none. They are read only if startFirst is on.
  std::vector<std::string> pools_without_grace = {};
  std::vector<std::string> drifted_without_grace = {};
  PodMovers movers = {};
  std::optional<std::vector<WebhookConfiguration>> webhooks = {};  // nullopt: they were not read
  std::optional<WebhookProbe> webhook_probe = {};                  // nullopt: no webhook was found
  std::vector<std::string> pod_webhook_namespaces = {};            // See namespacesOfPodWebhooks().
};

// The worst first.
std::vector<CheckFinding> checkCluster(const CheckInput& input, const snapshot::Snapshot& snapshot);

// The same of objects alone: pods and nodes.
std::vector<CheckFinding> checkObjects(const snapshot::Snapshot& snapshot);

// About single questions.
void checkPrograms(const CheckInput& input, std::vector<CheckFinding>& out);
void checkRouting(const CheckInput& input, const snapshot::Snapshot& snapshot,
                  std::vector<CheckFinding>& out);
void checkProviders(const CheckInput& input, const snapshot::Snapshot& snapshot,
                    std::vector<CheckFinding>& out);
// `input` is null for files.
void checkReleases(const CheckInput* input, const snapshot::Snapshot& snapshot,
                   std::vector<CheckFinding>& out);
void checkKarpenterDrift(const CheckInput& input, const snapshot::Snapshot& snapshot,
                         std::vector<CheckFinding>& out);
void checkPodMovers(const CheckInput& input, const snapshot::Snapshot& snapshot,
                    std::vector<CheckFinding>& out);
void checkEvictionWebhook(const CheckInput& input, std::vector<CheckFinding>& out);
void checkRejectedPods(const snapshot::Snapshot& snapshot, std::vector<CheckFinding>& out);
void checkStarvingPods(const CheckInput& input, const snapshot::Snapshot& snapshot,
                       std::vector<CheckFinding>& out);
void checkPreemption(const CheckInput& input, const snapshot::Snapshot& snapshot,
                     std::vector<CheckFinding>& out);
void checkFullNodes(const CheckInput& input, const snapshot::Snapshot& snapshot,
                    std::vector<CheckFinding>& out);
void checkPods(const snapshot::Snapshot& snapshot, std::vector<CheckFinding>& out);
void checkNodes(const snapshot::Snapshot& snapshot, std::vector<CheckFinding>& out);
void checkRivals(const std::vector<kubeapi::EventPtr>& scheduled, std::vector<CheckFinding>& out);

using rebalancing::isDefaultScheduler;
bool isImageOf(std::string_view image, std::string_view program);
// Returns the namespaces of the webhooks without which no pod can be created or bound. `list` is a
// JSON list of webhook configurations.
std::vector<std::string> namespacesOfPodWebhooks(const std::string& list);
bool isOnGke(const snapshot::Snapshot& snapshot);
// Returns whether the cluster shows a sign of AKS Automatic.
bool mayRefuseOtherSchedulers(const CheckInput& input, const snapshot::Snapshot& snapshot);

bool anyWrong(const std::vector<CheckFinding>& findings);
std::string checkText(const std::vector<CheckFinding>& findings, bool colours = false);
std::string checkJson(const std::vector<CheckFinding>& findings);

}  // namespace stowage::kubectl
