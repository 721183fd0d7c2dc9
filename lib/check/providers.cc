// Managed clusters that keep all or part of Stowage from working (docs/start/managed-clusters.md).
#include <fmt/format.h>

#include <algorithm>

#include "check/rules.h"
#include "conventions/autopilot.h"
#include "explain/object_text.h"
#include "kubeapi/selector_text.h"
#include "shell/command.h"

namespace stowage::check {

namespace {

constexpr const char* kProviderCheck = "managed-cluster";

bool nodeIsLabelled(const kubeapi::Node& node, std::string_view key, std::string_view value) {
  const base::Symbol* found = node.meta.labels.find(key);
  return found != nullptr && found->view() == value;
}

bool anyNodeHasLabel(const snapshot::Snapshot& snapshot, std::string_view key) {
  return std::ranges::any_of(snapshot.objects.all<kubeapi::Node>(), [&](const auto& node) {
    return node->meta.labels.find(key) != nullptr;
  });
}

// Only the managed system node pool of AKS Automatic has this taint.
bool isHostedByAks(const kubeapi::NodePtr& node) {
  return std::ranges::any_of(node->taints, [](const kubeapi::Taint& taint) {
    return taint.key.view() == "kubernetes.azure.com/hostedvm";
  });
}

void checkAksAutomatic(const CheckInput& input, const snapshot::Snapshot& snapshot,
                       std::vector<CheckFinding>& out) {
  const bool hosted = std::ranges::any_of(snapshot.objects.all<kubeapi::Node>(), isHostedByAks);
  const std::string effect = fmt::format(
      "the policy {} refuses pods of other schedulers, so routed pods, moved pods and members "
      "that name Stowage cannot be created",
      kAksSchedulerPolicy);
  const char* next =
      "neither route pods to Stowage nor name it in them; simulate and explain work "
      "(docs/start/managed-clusters.md)";
  if (input.aks_policy == PolicyEffect::kDenies) {
    const bool in_use = std::ranges::any_of(input.programs, [](const InstalledProgram& program) {
      const bool only_holds_evictions = program.serves_webhook && program.rebalancing &&
                                        program.rebalancing->routed_to.empty() &&
                                        !program.movesPods();
      return program.component == "scheduler" && !only_holds_evictions;
    });
    out.push_back({in_use ? Severity::kWrong : Severity::kNote, kProviderCheck,
                   "AKS Automatic: " + effect, next});
  } else if (input.aks_policy == PolicyEffect::kNotEnforced) {
    out.push_back({Severity::kNote, kProviderCheck, "AKS Automatic: once it is enforced, " + effect,
                   "read docs/start/managed-clusters.md before you route a namespace"});
  } else if (hosted || input.aks_policy == PolicyEffect::kMayDeny) {
    out.push_back({Severity::kNote, kProviderCheck,
                   "AKS Automatic: with managed system node pools, " + effect, next});
  } else if (input.aks_policy == PolicyEffect::kUnread &&
             anyNodeHasLabel(snapshot, "kubernetes.azure.com/cluster")) {
    // Most users may not read admission policies. The missing permission matters only on AKS.
    out.push_back(
        {Severity::kNote, "not-checked",
         "the admission policies could not be read; on AKS Automatic, " + effect,
         "ask an administrator: " +
             shell::kubectl("get validatingadmissionpolicy").arg(kAksSchedulerPolicy).text()});
  }
}

void checkEksAutoMode(const CheckInput& input, const snapshot::Snapshot& snapshot,
                      std::vector<CheckFinding>& out) {
  std::size_t automatic = 0;
  std::vector<kubeapi::NodePtr> built_in;
  for (const kubeapi::NodePtr& node : snapshot.objects.all<kubeapi::Node>()) {
    if (!nodeIsLabelled(*node, "eks.amazonaws.com/compute-type", "auto")) continue;
    ++automatic;
    if (nodeIsLabelled(*node, "karpenter.sh/nodepool", "general-purpose") ||
        nodeIsLabelled(*node, "karpenter.sh/nodepool", "system"))
      built_in.push_back(node);
  }
  if (automatic == 0) return;
  const char* next =
      "keep scheduler.config.rebalancing.mode at Disabled, and protect single replicas with the "
      "eviction webhook (docs/start/managed-clusters.md)";
  bool contested = false;
  for (const InstalledProgram& program : input.programs) {
    if (!program.movesPods()) continue;
    const auto selector = kubeapi::parseLabelSelector(program.rebalancing->node_selector);
    if (!selector) continue;
    const auto count = std::ranges::count_if(
        built_in, [&](const auto& node) { return kubeapi::matches(*selector, node->meta.labels); });
    if (count == 0) continue;
    contested = true;
    out.push_back(
        {Severity::kWrong, kProviderCheck,
         fmt::format("EKS Auto Mode and {}/{} both move the pods of {} of the built-in NodePools, "
                     "which cannot be changed",
                     program.ns, program.name,
                     explain::counted(static_cast<std::size_t>(count), "node")),
         next});
  }
  if (contested) return;
  out.push_back({Severity::kNote, kProviderCheck,
                 fmt::format("EKS Auto Mode manages {}; in its built-in NodePools it moves pods "
                             "itself, and that cannot be turned off",
                             explain::counted(automatic, "node")),
                 next});
}

std::size_t countAutopilotNodes(const snapshot::Snapshot& snapshot) {
  return static_cast<std::size_t>(
      std::ranges::count_if(snapshot.objects.all<kubeapi::Node>(),
                            [](const auto& node) { return conventions::isOfAutopilot(*node); }));
}

void checkGkeAutopilot(const snapshot::Snapshot& snapshot, std::vector<CheckFinding>& out) {
  const std::size_t nodes = countAutopilotNodes(snapshot);
  if (nodes == 0) return;
  out.push_back({Severity::kNote, kProviderCheck,
                 fmt::format("GKE Autopilot manages {}. It bills general-purpose pods by their "
                             "requests, so packing them onto fewer nodes saves nothing",
                             explain::counted(nodes, "node")),
                 "only lower requests reduce that bill. Stowage's scheduler is untested on "
                 "Autopilot (docs/start/managed-clusters.md#gke-autopilot)"});
}

}  // namespace

bool isAutopilotCluster(const snapshot::Snapshot& snapshot) {
  const std::size_t nodes = countAutopilotNodes(snapshot);
  return nodes > 0 && nodes == snapshot.objects.all<kubeapi::Node>().size();
}

bool isOnGke(const snapshot::Snapshot& snapshot) {
  return anyNodeHasLabel(snapshot, "cloud.google.com/gke-nodepool");
}

bool mayRefuseOtherSchedulers(const CheckInput& input, const snapshot::Snapshot& snapshot) {
  return (input.aks_policy != PolicyEffect::kAbsent && input.aks_policy != PolicyEffect::kUnread) ||
         std::ranges::any_of(snapshot.objects.all<kubeapi::Node>(), isHostedByAks);
}

void checkProviders(const CheckInput& input, const snapshot::Snapshot& snapshot,
                    std::vector<CheckFinding>& out) {
  checkAksAutomatic(input, snapshot, out);
  checkEksAutoMode(input, snapshot, out);
  checkGkeAutopilot(snapshot, out);
}

}  // namespace stowage::check
