#include "simulation/daemon_pods.h"

#include <algorithm>
#include <memory>

#include "scheduling/plugins/node_affinity/required_nodes.h"

namespace stowage::simulation {
namespace {

using kubeapi::TaintEffect;

void addDaemonTolerations(kubeapi::PodSpec& spec) {
  const auto add = [&](const std::string& condition, TaintEffect effect) {
    kubeapi::Toleration& toleration = spec.tolerations.emplace_back();
    toleration.key = "node.kubernetes.io/" + condition;
    toleration.op = kubeapi::TolerationOperator::kExists;
    toleration.effect = effect;
  };
  for (const char* condition : {"not-ready", "unreachable"})
    add(condition, TaintEffect::kNoExecute);
  for (const char* condition :
       {"disk-pressure", "memory-pressure", "pid-pressure", "unschedulable"})
    add(condition, TaintEffect::kNoSchedule);
  if (spec.host_network) add("network-unavailable", TaintEffect::kNoSchedule);
}

bool toleratesNode(const kubeapi::PodSpec& spec, const kubeapi::Node& node) {
  return std::all_of(node.taints.begin(), node.taints.end(), [&](const kubeapi::Taint& taint) {
    return taint.effect == TaintEffect::kPreferNoSchedule ||
           kubeapi::tolerates(spec.tolerations, taint);
  });
}

}  // namespace

std::vector<kubeapi::PodPtr> daemonPods(const kubeapi::Pod& example, const std::string& name,
                                        const ClusterObjects& cluster) {
  kubeapi::Pod model = example;
  addDaemonTolerations(model.spec);
  const scheduling::RequiredNodes required(model.spec.node_selector,
                                           model.spec.affinity.node_required);
  std::vector<kubeapi::PodPtr> pods;
  for (const kubeapi::NodePtr& node : cluster.all<kubeapi::Node>()) {
    if (!required.matches(node->meta.labels, node->meta.name) || !toleratesNode(model.spec, *node))
      continue;
    auto pod = std::make_shared<kubeapi::Pod>(model);
    pod->meta.name = name + "-" + node->meta.name.str();
    pod->meta.uid = model.meta.uid.str() + "/" + node->meta.name.str();
    pod->spec.affinity.node_required.emplace().terms.emplace_back().match_fields.push_back(
        {"metadata.name", kubeapi::SelectorOperator::kIn, {node->meta.name}});
    pods.push_back(std::move(pod));
  }
  return pods;
}

std::vector<kubeapi::PodPtr> podsOfDaemonSet(const Symbol& ns, const Symbol& name,
                                             const ClusterObjects& cluster) {
  std::vector<kubeapi::PodPtr> pods;
  for (const kubeapi::PodPtr& pod : cluster.all<kubeapi::Pod>()) {
    const auto& owners = pod->meta.owners;
    const bool owned = std::any_of(owners.begin(), owners.end(), [&](const auto& owner) {
      return owner.controller && owner.name == name && owner.kind.view() == "DaemonSet";
    });
    if (owned && pod->meta.ns == ns) pods.push_back(pod);
  }
  return pods;
}

}  // namespace stowage::simulation
