#include "check/setup_advice.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <sstream>
#include <string>
#include <utility>

#include "check/helm_command.h"
#include "check/routing_risks.h"
#include "check/rules.h"
#include "check/running_programs.h"
#include "conventions/node_labels.h"
#include "conventions/opt_in.h"
#include "drains/drain_forecast.h"
#include "kubeapi/resource_slices.h"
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
    adviseForOneNode();
  }

  [[nodiscard]] const std::vector<std::string>& values() const { return values_; }
  [[nodiscard]] const std::vector<CheckFinding>& notes() const { return notes_; }
  // Returns the finding that introduces the command. The command that starts to move pods has
  // another name than `setup`, so that a script which applies that finding twice moves no pod.
  [[nodiscard]] CheckFinding summary(const std::string& next) const {
    if (ends_dry_run_)
      return {Severity::kNote, "setup-rebalancer",
              "the rebalancer is in mode DryRun. If you agree with the plan that kubectl stowage "
              "rebalance shows, you can let it move running pods",
              next};
    return {Severity::kNote, "setup",
            fmt::format("you can turn Stowage on for all namespaces, with these features: {}",
                        fmt::join(features_, ", ")),
            next};
  }

 private:
  void setUnless(bool is_set, const char* value) {
    if (!is_set) values_.emplace_back(value);
  }
  void note(const char* check, std::string text, std::string next) {
    notes_.push_back({Severity::kNote, check, std::move(text), std::move(next)});
  }

  // A tool that only renders the chart, such as Argo CD, would get a new certificate each time.
  void adviseCertificate() {
    if (current_.component.empty() || !current_.release.empty()) return;
    const bool has_cert_manager =
        podRunning("cert-manager-controller", snapshot_.objects) != nullptr;
    setUnless(!has_cert_manager, "scheduler.evictionWebhook.certManager=true");
    if (has_cert_manager) return;
    note("setup-certificate",
         "without Helm, the chart cannot keep the certificate that it generates for the webhook",
         "install cert-manager and also set scheduler.evictionWebhook.certManager=true, or use "
         "your own certificate (docs/guides/gitops.md)");
  }

  void adviseStartFirst() {
    features_.emplace_back("startFirst, the eviction webhook");
    setUnless(current_.start_first.enabled, "scheduler.config.startFirst.enabled=true");
    setUnless(current_.serves_webhook, "scheduler.evictionWebhook.enabled=true");
    if (!current_.serves_webhook) adviseCertificate();
    if (!protectsAllNamespaces()) adviseSingleReplicas();
  }

  [[nodiscard]] bool protectsAllNamespaces() const {
    return current_.all_namespaces && current_.start_first.enabled && current_.serves_webhook;
  }

  void adviseSingleReplicas() {
    std::vector<std::string> names;
    for (const auto& each :
         drains::DrainForecaster(snapshot_, drains::configForAllNamespaces(current_.ns))
             .forecast()) {
      if (each.may_run_twice) names.push_back(each.key());
    }
    if (names.empty()) return;
    note(
        "setup-single-replicas",
        fmt::format("with startFirst, these Deployments of one replica briefly run twice when they "
                    "move: {}",
                    fmt::join(names, ", ")),
        "a move loses all data that is not on a persistent volume. If one of them keeps such data, "
        "or cannot run beside its old pod, first give it the strategy Recreate. The rebalancer "
        "then does not move it");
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
    if (input_.from_files && input_.server_minor < kFirstMinorWithRouting && !hasKarpenter()) {
      note("setup-routing",
           "the command omits routing, because the files do not show Kubernetes 1.36 or newer",
           "without routing, Stowage places and moves only the pods that name it. If your API "
           "server has that version, read docs/guides/routing.md");
      return;
    }
    if (!(input_.routing ? input_.routing->served
                         : input_.from_files || input_.server_minor >= kFirstMinorWithRouting)) {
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
    const RoutingRisks risks = routingRisksOf(input_, snapshot_, [&](const kubeapi::Namespace& ns) {
      return conventions::namespaceOptsIn(conventions::routingLabel(), ns.meta, true) &&
             std::ranges::count(excludedNamespaces(), ns.meta.name.view()) == 0;
    });
    if (!isRoutingOn() && !risks.unroutable_pods.empty()) {
      note("setup-routing", "the command omits routing, because " + risks.unroutable_pods,
           "to pack the other pods, route only their namespaces (docs/guides/routing.md)");
      return;
    }
    // Routing has shown a gain beside Cluster Autoscaler, but none beside Karpenter.
    if (!isRoutingOn() && hasKarpenter() && !current_.movesPods()) {
      note("setup-routing",
           "the command omits routing, because it made no clear difference beside Karpenter",
           "routing is optional. If you want Stowage to place all pods too, read "
           "docs/guides/routing.md");
      return;
    }
    features_.emplace_back("routing");
    setUnless(isRoutingOn(), "scheduler.routing.enabled=true");
    // checkRouting() reports the risks of the namespaces that are already routed.
    if (isRoutingOn() && current_.all_namespaces) return;
    adviseDevices();
    excludeNamespaces(risks);
    std::ranges::copy(risks.notes("setup-routing"), std::back_inserter(notes_));
  }

  // These are the namespaces that the chart never routes, and those of its current values.
  [[nodiscard]] std::vector<std::string> excludedNamespaces() const {
    if (isRoutingOn()) return current_.rebalancing->unrouted_namespaces;
    std::vector<std::string> names = {"kube-system", current_.ns};
    std::istringstream stored(current_.excluded_namespaces);
    for (std::string name; std::getline(stored, name, ',');) names.push_back(name);
    return names;
  }

  void excludeNamespaces(const RoutingRisks& risks) {
    if (risks.needed_at_start.empty()) return;
    // Helm replaces a list as a whole.
    std::set<std::string> names;
    for (const std::string& name : excludedNamespaces()) {
      if (name != "kube-system" && name != current_.ns) names.insert(name);
    }
    for (const auto& [name, what] : risks.needed_at_start) names.insert(name);
    values_.push_back(
        fmt::format("scheduler.routing.excludedNamespaces={{{}}}", fmt::join(names, ",")));
    note("setup-routing",
         "the command does not route some namespaces, because " + risks.startText(),
         "if Stowage's pods need anything else to start, add its namespace to the list");
  }

  void adviseForOneNode() {
    kubeapi::Pod pod;
    pod.spec.tolerations = {
        {"CriticalAddonsOnly", kubeapi::TolerationOperator::kExists, {}, {}, {}}};
    // checkOwnBudgets() advises an existing installation.
    if (!current_.component.empty() || !fitsOnOnlyOneNode(pod, input_, snapshot_)) return;
    values_.emplace_back("scheduler.replicaCount=1,operator.replicaCount=1");
    note("setup-replicas",
         "the command installs one replica of each program, because only one node can run them",
         "two replicas would block its drain. If you add nodes, raise both counts to 2");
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

  [[nodiscard]] bool hasKarpenter() const {
    return !input_.movers.consolidating_pools.empty() || !input_.movers.when_empty_pools.empty() ||
           std::ranges::any_of(snapshot_.objects.all<kubeapi::Node>(),
                               [](const auto& node) { return conventions::isOfKarpenter(*node); });
  }

  // Returns "" if nothing else moves pods.
  [[nodiscard]] std::string whyNoRebalancer() const {
    const PodMovers& movers = input_.movers;
    if (hasKarpenter()) return "Karpenter can consolidate nodes itself";
    if (movers.cluster_autoscaler) return "Cluster Autoscaler consolidates nodes itself";
    if (movers.autoscaler_unread) return "it could not be read whether Cluster Autoscaler runs";
    if (!movers.descheduler.empty()) return "the descheduler also moves pods";
    return {};
  }

  // The user must see the plan before pods move. So Enabled is advised only to an installation that
  // is in mode DryRun and lacks no other value.
  void adviseDryRun() {
    if (protectsAllNamespaces()) adviseSingleReplicas();
    setUnless(
        current_.rebalancing && current_.rebalancing->mode == config::RebalancingMode::kDryRun,
        "scheduler.config.rebalancing.mode=DryRun");
    // Without a ready scheduler, there is no plan that the user could have seen.
    ends_dry_run_ = values_.empty() && current_.ready > 0;
    setUnless(!ends_dry_run_, "scheduler.config.rebalancing.mode=Enabled");
    if (ends_dry_run_) return;
    note("setup-dry-run", "the rebalancer should start in mode DryRun, which moves no pods",
         "see its plan with kubectl stowage rebalance. If you agree with it, set "
         "scheduler.config.rebalancing.mode to Enabled");
  }

  void adviseRebalancer() {
    const std::string why = whyNoRebalancer();
    const PodMovers& movers = input_.movers;
    // Somebody may run the rebalancer on purpose for nodes that no autoscaler consolidates.
    const bool is_deliberate = current_.movesPods() &&
                               (!current_.rebalancing->node_selector.empty() ||
                                (movers.consolidating_pools.empty() && !movers.cluster_autoscaler));
    if (why.empty() || is_deliberate) {
      features_.emplace_back(current_.movesPods() ? "the rebalancer, which moves running pods"
                                                  : "the rebalancer in mode DryRun");
      if (!current_.movesPods()) adviseDryRun();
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
  bool ends_dry_run_ = false;
};

}  // namespace

std::vector<CheckFinding> adviseSetup(const CheckInput& input, const snapshot::Snapshot& snapshot,
                                      bool overrides_context) {
  if (input.programs_unread) return {};
  if (!input.from_files && input.server_minor > 0 && input.server_minor < kOldestServerMinor)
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
  const HelmCommand command = helmCommandFor(installed, input, advisor.values(), overrides_context);
  std::vector<CheckFinding> findings = advisor.notes();
  findings.push_back(advisor.summary(command.instruction));
  if (const std::string line = command.line.text(); !line.empty())
    findings.back().commands.push_back(line);
  return findings;
}

}  // namespace stowage::check
