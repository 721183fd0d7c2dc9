#include "check/setup_advice.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "check/helm_command.h"
#include "check/rules.h"
#include "conventions/node_labels.h"
#include "conventions/opt_in.h"
#include "explain/workload.h"
#include "kubeapi/resource_slices.h"
#include "rebalancing/move_rules.h"
#include "snapshot/pod_moves.h"

namespace stowage::check {
namespace {

constexpr int kFirstMinorWithRouting = 36;

// Each step adds the values that `current` lacks, and the notes that explain its choice.
class SetupAdvisor {
 public:
  SetupAdvisor(const CheckInput& input, const snapshot::Snapshot& snapshot,
               const InstalledProgram& current)
      : input_(input), snapshot_(snapshot), current_(current) {
    setUnless(current.component != "operator", "scheduler.enabled=true");
    setUnless(current.all_namespaces, "scheduler.allNamespaces=true");
    adviseStartFirst();
    if (mayRefuseOtherSchedulers(input, snapshot)) {
      adviseForAksAutomatic();
    } else {
      adviseRouting();
      adviseRebalancer();
    }
  }

  [[nodiscard]] const std::vector<std::string>& values() const { return values_; }
  [[nodiscard]] const std::vector<CheckFinding>& notes() const { return notes_; }
  [[nodiscard]] const std::vector<std::string>& features() const { return features_; }

 private:
  void setUnless(bool is_set, const char* value) {
    if (!is_set) values_.emplace_back(value);
  }
  void note(const char* check, std::string text, std::string next) {
    notes_.push_back({Severity::kNote, check, std::move(text), std::move(next)});
  }

  // Returns the Deployments of one replica that startFirst would cover.
  [[nodiscard]] std::set<std::string> replicasThatWouldRunTwice() const {
    using planning::ReleaseCause;
    config::SchedulerConfig config;
    config.all_namespaces = true;
    config.leader_election.resource_namespace = current_.ns;
    const rebalancing::History history;
    const rebalancing::MoveRules rules(snapshot_, config, history);
    std::set<std::string> names;
    for (const kubeapi::PodPtr& pod : snapshot_.objects.all<kubeapi::Pod>()) {
      if (!snapshot::isActive(*pod) || !(rules.hasOptedIn(*pod) || rules.isSelectedForHolds(*pod)))
        continue;
      const auto refusal = rules.whyNotHeld(*pod);
      // A paused rollout will be resumed, and the scheduler can read what this user cannot.
      if (refusal && refusal->cause != ReleaseCause::kRollout &&
          refusal->cause != ReleaseCause::kInputMissing)
        continue;
      const auto desired = rules.workloads().desiredReplicas(rules.workloads().refOf(*pod));
      if (desired == 1U || rules.workloadOf(*pod).size() == 1) {
        const auto workload = explain::workloadOf(*pod);
        names.insert(pod->meta.ns.str() + "/" + (workload ? workload->name : pod->meta.name.str()));
      }
    }
    return names;
  }

  void adviseStartFirst() {
    features_.emplace_back("startFirst, the eviction webhook");
    setUnless(current_.start_first.enabled, "scheduler.config.startFirst.enabled=true");
    setUnless(current_.serves_webhook, "scheduler.evictionWebhook.enabled=true");
    if (current_.all_namespaces && current_.start_first.enabled && current_.serves_webhook) return;
    const std::set<std::string> names = replicasThatWouldRunTwice();
    if (names.empty()) return;
    note(
        "setup-single-replicas",
        fmt::format("with startFirst, these Deployments of one replica briefly run twice when they "
                    "move: {}",
                    fmt::join(names, ", ")),
        "if one of them cannot run beside its old pod, first give it the strategy Recreate");
  }

  // AKS Automatic also forbids the toleration that the chart gives to its pods, so it is removed.
  void adviseForAksAutomatic() {
    note("setup-routing",
         "the command omits routing and the rebalancer, because AKS Automatic refuses the pods of "
         "other schedulers",
         "kube-scheduler keeps placing all pods, and Stowage only protects them in drains");
    const bool is_installed = current_.component == "scheduler";
    setUnless(is_installed, "scheduler.tolerations=null,operator.tolerations=null");
    setUnless(is_installed, "operator.schedulerName=default-scheduler");
    setUnless(!isRoutingOn(), "scheduler.routing.enabled=false");
    setUnless(!current_.movesPods(), "scheduler.config.rebalancing.mode=Disabled");
  }

  [[nodiscard]] bool isRoutingOn() const {
    return current_.rebalancing && !current_.rebalancing->routed_to.empty();
  }

  [[nodiscard]] bool autoscalerIgnoresStowage() const {
    const std::string& allowed = input_.movers.allowed_schedulers;
    const std::string name = current_.profiles.empty() ? std::string(config::kDefaultSchedulerName)
                                                       : current_.profiles.front();
    return !allowed.empty() && ("," + allowed + ",").find("," + name + ",") == std::string::npos;
  }

  void adviseRouting() {
    if (!(input_.routing ? input_.routing->served
                         : input_.server_minor >= kFirstMinorWithRouting)) {
      note("setup-routing",
           "the command omits routing, because the API server does not serve "
           "MutatingAdmissionPolicy, which is on by default from Kubernetes 1.36",
           "Stowage protects the pods of all schedulers in drains, but places and moves only those "
           "that name it. Set schedulerName in your pod templates, or turn the API on "
           "(docs/guides/routing.md)");
      return;
    }
    if (autoscalerIgnoresStowage()) {
      note("setup-routing",
           "the command leaves routing off, because Cluster Autoscaler would ignore routed pods",
           "add Stowage's scheduler to its --allowed-scheduler-names, and run the check again");
      setUnless(!isRoutingOn(), "scheduler.routing.enabled=false");
      return;
    }
    features_.emplace_back("routing");
    setUnless(isRoutingOn(), "scheduler.routing.enabled=true");
    if (isRoutingOn() && current_.all_namespaces) return;
    adviseDevices();
    noteOtherSchedulers();
    notePodWebhooks();
  }

  // Warns about admission webhooks that new pods need. If the webhook's pod waits for Stowage while
  // Stowage's pods wait for the webhook, neither recovers.
  void notePodWebhooks() {
    std::set<std::string> namespaces;
    for (const std::string& name : input_.pod_webhook_namespaces) {
      const auto ns = snapshot_.objects.find<kubeapi::Namespace>({}, name);
      if (ns != nullptr &&
          conventions::namespaceOptsIn(conventions::routingLabel(), ns->meta, true))
        namespaces.insert(name);
    }
    if (namespaces.empty()) return;
    note("setup-routing",
         fmt::format("Stowage's own pods may be unable to start without the admission webhooks in "
                     "these namespaces: {}",
                     fmt::join(namespaces, ", ")),
         "first label the namespaces with stowage.dev/schedule=false, so that the webhooks never "
         "wait for Stowage");
  }

  // The routing policy cannot see that a DeviceClass serves a request such as nvidia.com/gpu, so it
  // also routes pods that need devices.
  void adviseDevices() {
    if (std::ranges::all_of(snapshot_.objects.all<kubeapi::DeviceClass>(),
                            [](const auto& each) { return each->extended_resource_name.empty(); }))
      return;
    values_.emplace_back("scheduler.resourceClaims.enabled=true");
    note("setup-routing",
         "the command lets Stowage allocate devices, because routed pods that request the extended "
         "resource of a DeviceClass would otherwise stay pending",
         "read the limits in docs/guides/devices.md");
  }

  // Mutating webhooks run after the routing policy, and some skip a pod that no longer names
  // default-scheduler.
  void noteOtherSchedulers() {
    std::set<std::string> namespaces;
    for (const kubeapi::PodPtr& pod : snapshot_.objects.all<kubeapi::Pod>()) {
      const std::string_view name = pod->spec.scheduler_name.view();
      if (isDefaultScheduler(name) || name == config::kDefaultSchedulerName ||
          std::ranges::count(current_.profiles, name) > 0)
        continue;
      const auto ns = snapshot_.objects.find<kubeapi::Namespace>({}, pod->meta.ns);
      if (ns != nullptr &&
          conventions::namespaceOptsIn(conventions::routingLabel(), ns->meta, true))
        namespaces.insert(pod->meta.ns.str());
    }
    if (namespaces.empty()) return;
    note("setup-routing",
         fmt::format("pods use a third scheduler in these namespaces: {}",
                     fmt::join(namespaces, ", ")),
         "if a webhook sets their schedulerName, first label the namespaces with "
         "stowage.dev/schedule=false");
  }

  // Returns "" if nothing else moves pods.
  [[nodiscard]] std::string whyNoRebalancer() const {
    const PodMovers& movers = input_.movers;
    if (!movers.consolidating_pools.empty() || !movers.when_empty_pools.empty() ||
        std::ranges::any_of(snapshot_.objects.all<kubeapi::Node>(),
                            [](const auto& node) { return conventions::isOfKarpenter(*node); }))
      return "Karpenter can consolidate nodes itself";
    if (movers.cluster_autoscaler) return "Cluster Autoscaler consolidates nodes itself";
    if (movers.autoscaler_unread) return "it could not be read whether Cluster Autoscaler runs";
    if (!movers.descheduler.empty()) return "the descheduler also moves pods";
    return {};
  }

  void adviseRebalancer() {
    const std::string why = whyNoRebalancer();
    const PodMovers& movers = input_.movers;
    // Somebody may run the rebalancer on purpose for nodes that no autoscaler consolidates.
    const bool is_deliberate = current_.movesPods() &&
                               (!current_.rebalancing->node_selector.empty() ||
                                (movers.consolidating_pools.empty() && !movers.cluster_autoscaler));
    if (why.empty() || is_deliberate) {
      features_.emplace_back("the rebalancer, which moves running pods");
      setUnless(current_.movesPods(), "scheduler.config.rebalancing.mode=Enabled");
      return;
    }
    setUnless(!current_.movesPods(), "scheduler.config.rebalancing.mode=Disabled");
    note("setup-rebalancer",
         "with the helm command below, the rebalancer moves no pods, because " + why,
         "only one program should move pods. docs/guides/savings.md has the settings for it");
  }

  const CheckInput& input_;
  const snapshot::Snapshot& snapshot_;
  const InstalledProgram& current_;
  std::vector<std::string> values_;
  std::vector<CheckFinding> notes_;
  std::vector<std::string> features_;
};

}  // namespace

std::vector<CheckFinding> adviseSetup(const CheckInput& input, const snapshot::Snapshot& snapshot,
                                      bool overrides_context) {
  if (input.programs_unread || (input.server_minor > 0 && input.server_minor < kOldestServerMinor))
    return {};
  // Packing saves nothing on Autopilot, and it is unknown whether routed pods are admitted there.
  if (isAutopilotCluster(snapshot)) return {};
  const InstalledProgram* installed = nullptr;
  for (const InstalledProgram& program : input.programs) {
    if (program.component != "scheduler") continue;
    if (installed != nullptr || !program.rebalancing) return {};
    installed = &program;
  }
  if (installed == nullptr && !input.programs.empty()) installed = &input.programs.front();

  const InstalledProgram nothing;
  const SetupAdvisor advisor(input, snapshot, installed != nullptr ? *installed : nothing);
  if (advisor.values().empty()) return {};
  const HelmCommand command =
      helmCommandFor(installed, input.own_version, advisor.values(), overrides_context);
  std::vector<CheckFinding> findings = advisor.notes();
  findings.push_back(
      {Severity::kNote, "setup",
       fmt::format("you can turn Stowage on for all namespaces, with these features: {}",
                   fmt::join(advisor.features(), ", ")),
       command.instruction});
  if (const std::string line = command.line.text(); !line.empty())
    findings.back().commands.push_back(line);
  return findings;
}

}  // namespace stowage::check
