#include "conventions/node_labels.h"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <string_view>

#include "base/text.h"
#include "conventions/autopilot.h"
#include "conventions/capacity_labels.h"
#include "kubeapi/pod.h"

namespace stowage::conventions {
namespace {

// The value of the first of these labels that the node has; null: it has none.
const base::Symbol* firstLabel(const kubeapi::Node& node,
                               std::initializer_list<std::string_view> keys) {
  for (const std::string_view wanted : keys) {
    for (const auto& [key, value] : node.meta.labels) {
      if (key.view() == wanted) return &value;
    }
  }
  return nullptr;
}

// Clouds, autoscalers and bootstrap scripts each have such a key, such as eksctl's node-lifecycle.
bool namesCapacityType(std::string_view key) {
  const std::string text = base::lowerCase(key);
  return text.ends_with("lifecycle") || text.ends_with("capacity-type") ||
         text.ends_with("capacitytype");
}

}  // namespace

bool isControlPlane(const kubeapi::Node& node) {
  const std::initializer_list<std::string_view> roles = {
      "node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master",
      "node-role.kubernetes.io/controlplane", "node-role.kubernetes.io/etcd",
      "node.kubernetes.io/microk8s-controlplane"};
  const auto has_role = [&](const kubeapi::Taint& taint) {
    return std::ranges::count(roles, taint.key.view()) > 0;
  };
  const base::Symbol* role = firstLabel(node, roles);
  const base::Symbol* old_role = firstLabel(node, {"kubernetes.io/role"});
  return (role != nullptr && role->view() != "false") ||
         (old_role != nullptr && old_role->view() == "master") ||
         std::ranges::any_of(node.taints, has_role);
}

bool isVirtual(const kubeapi::Node& node) {
  const base::Symbol* compute = firstLabel(node, {"eks.amazonaws.com/compute-type"});
  const base::Symbol* type = firstLabel(node, {"type"});
  return (compute != nullptr && compute->view() == "fargate") ||
         (type != nullptr && type->view() == "virtual-kubelet") || isOfAutopilot(node);
}

bool isReady(const kubeapi::Node& node) {
  static const base::Symbol ready("Ready");
  const kubeapi::Condition* condition = kubeapi::findCondition(node.conditions, ready);
  return condition == nullptr || condition->status.view() == "True";
}

// docs/reference/simulation.md names the platform of each label.
bool isSpot(const kubeapi::Node& node) {
  static constexpr auto kByValue = std::to_array<std::string_view>(
      {"kubernetes.azure.com/scalesetpriority", "kubernetes.azure.com/priority",
       "cloud.google.com/gke-spot", "cloud.google.com/gke-preemptible",
       "oci.oraclecloud.com/oke-is-preemptible"});
  static constexpr auto kByPresence = std::to_array<std::string_view>(
      {"cluster.x-k8s.io/interruptible", "machine.openshift.io/interruptible-instance",
       "node-role.kubernetes.io/spot-worker"});
  if (const base::Symbol* own = firstLabel(node, {kCapacityTypeLabel}))
    return base::lowerCase(own->view()) == "spot";
  for (const auto& [key, value] : node.meta.labels) {
    const bool by_presence = std::ranges::count(kByPresence, key.view()) > 0;
    const std::string text = base::lowerCase(value.view());
    if (by_presence
            ? text != "false"
            : (text == "spot" || text == "true") && std::ranges::count(kByValue, key.view()) > 0)
      return true;
    if ((text == "spot" || text == "ec2spot") && namesCapacityType(key.view())) return true;
  }
  return false;
}

bool isPrepaid(const kubeapi::Node& node) {
  const base::Symbol* kind = firstLabel(
      node, {kCapacityTypeLabel, "karpenter.sh/capacity-type", "eks.amazonaws.com/capacityType"});
  return kind != nullptr &&
         (base::lowerCase(kind->view()) == "reserved" || kind->view() == "CAPACITY_BLOCK");
}

bool isOfKarpenter(const kubeapi::Node& node) {
  return firstLabel(node, {"karpenter.sh/nodepool", "karpenter.sh/provisioner-name"}) != nullptr;
}

base::Symbol zoneOf(const kubeapi::Node& node) {
  const base::Symbol* zone =
      firstLabel(node, {kZoneLabel, "failure-domain.beta.kubernetes.io/zone"});
  return zone == nullptr ? base::Symbol() : *zone;
}

std::string regionOf(const kubeapi::Node& node) {
  const base::Symbol* region = firstLabel(
      node, {"topology.kubernetes.io/region", "failure-domain.beta.kubernetes.io/region"});
  return region == nullptr ? "" : region->str();
}

std::string platformOf(const kubeapi::Node& node) {
  const base::Symbol* os = firstLabel(node, {"kubernetes.io/os", "beta.kubernetes.io/os"});
  const base::Symbol* arch = firstLabel(node, {"kubernetes.io/arch", "beta.kubernetes.io/arch"});
  const std::string system = os == nullptr ? "linux" : os->str();
  if (arch != nullptr) return system + "/" + arch->str();
  return system == "linux" ? "" : system;
}

std::string poolOf(const kubeapi::Node& node) {
  const base::Symbol* pool =
      firstLabel(node, {"karpenter.sh/nodepool", "karpenter.sh/provisioner-name",
                        "eks.amazonaws.com/nodegroup", "alpha.eksctl.io/nodegroup-name",
                        "cloud.google.com/gke-nodepool", "kubernetes.azure.com/agentpool",
                        "agentpool", "doks.digitalocean.com/node-pool", "lke.linode.com/pool-id",
                        "k8s.scaleway.com/pool-name", "hcloud/node-group",
                        "worker.gardener.cloud/pool", "kops.k8s.io/instancegroup",
                        "hypershift.openshift.io/nodePool", "nodepool", "node-pool", "pool"});
  return pool == nullptr ? "" : pool->str();
}

bool isInstanceTypeLabel(const base::Symbol& key) {
  static const base::Symbol stable("node.kubernetes.io/instance-type");
  static const base::Symbol beta("beta.kubernetes.io/instance-type");
  return key == stable || key == beta;
}

std::string instanceTypeOf(const kubeapi::Node& node) {
  for (const auto& [key, value] : node.meta.labels) {
    if (isInstanceTypeLabel(key)) return value.str();
  }
  return {};
}

}  // namespace stowage::conventions
