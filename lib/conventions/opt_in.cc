#include "conventions/opt_in.h"

#include <algorithm>
#include <array>
#include <span>
#include <string_view>

namespace stowage::conventions {
namespace {

// A routed pod waits for Stowage even if Stowage then goes down. These lists name what belongs to
// the platform, and what Stowage's own pods may need to start again: nodes, a network and
// admission. The chart has the same lists in files/system.yaml, and a test compares them.
constexpr auto kSystemNamespacePatterns =
    std::to_array<std::string_view>({"kube-*",
                                     "gke-*",
                                     "gmp-*",
                                     "config-management-*",
                                     "aks-command",
                                     "aks-istio-*",
                                     "app-routing-system",
                                     "azure-arc",
                                     "acstor",
                                     "azureml",
                                     "azappconfig-system",
                                     "dataprotection-microsoft",
                                     "sc-system",
                                     "azure-extensions-usage-system",
                                     "amazon-cloudwatch",
                                     "amazon-guardduty",
                                     "ibm-system",
                                     "openshift",
                                     "openshift-*",
                                     "cattle-*",
                                     "vmware-system-*",
                                     "tkg-system",
                                     "capi-*",
                                     "capa-system",
                                     "capg-system",
                                     "capo-system",
                                     "capv-system",
                                     "capz-system",
                                     "calico-*",
                                     "tigera-*",
                                     "cilium",
                                     "cilium-system",
                                     "ovn-kubernetes",
                                     "metallb-system",
                                     "gatekeeper-system",
                                     "kyverno",
                                     "kubewarden"});
constexpr auto kSystemApplicationPatterns = std::to_array<std::string_view>(
    {"karpenter", "*cluster-autoscaler", "*cloud-controller-manager", "calico-*", "tigera-operator",
     "cilium-operator", "antrea", "kube-ovn-*", "ovn-central", "ovnkube-*", "coredns", "kube-dns",
     "kyverno"});

bool matchesAnyPattern(std::string_view name, std::span<const std::string_view> patterns) {
  return std::ranges::any_of(patterns, [&](std::string_view pattern) {
    if (pattern.starts_with('*')) return name.ends_with(pattern.substr(1));
    if (pattern.ends_with('*')) return name.starts_with(pattern.substr(0, pattern.size() - 1));
    return name == pattern;
  });
}

bool isSystemPod(const kubeapi::Pod& pod) {
  static const std::array<base::Symbol, 5> kNameLabels = {
      "app.kubernetes.io/name", "app.kubernetes.io/part-of", "k8s-app", "app", "name"};
  // A placeholder often has the labels of the autoscaler for which it keeps nodes warm.
  if (pod.spec.priority < 0) return false;
  return pod.spec.priority_class.view().starts_with("system-") ||
         std::ranges::any_of(kNameLabels, [&](const base::Symbol& key) {
           const base::Symbol* name = pod.meta.labels.find(key);
           return name != nullptr && matchesAnyPattern(name->view(), kSystemApplicationPatterns);
         });
}

}  // namespace

const base::Symbol& routingLabel() {
  static const base::Symbol label("stowage.dev/schedule");
  return label;
}

const base::Symbol& rebalanceLabel() {
  static const base::Symbol label("stowage.dev/rebalance");
  return label;
}

bool namespaceOptsIn(const base::Symbol& label, const kubeapi::ObjectMeta& ns,
                     bool all_namespaces) {
  if (const base::Symbol* value = ns.labels.find(label)) return value->view() == "true";
  return all_namespaces && !matchesAnyPattern(ns.name.view(), kSystemNamespacePatterns);
}

bool podOptsIn(const base::Symbol& label, const kubeapi::Pod& pod,
               const kubeapi::Labels* of_namespace, bool all_namespaces) {
  if (of_namespace == nullptr) return false;
  if (const base::Symbol* value = of_namespace->find(label)) return value->view() == "true";
  return all_namespaces && !matchesAnyPattern(pod.meta.ns.view(), kSystemNamespacePatterns) &&
         !isSystemPod(pod);
}

}  // namespace stowage::conventions
