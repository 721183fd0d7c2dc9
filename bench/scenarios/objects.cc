#include "scenarios/objects.h"

#include <array>
#include <cmath>
#include <memory>

namespace stowage::scenarios {
namespace {

using kubeapi::Quantity;

// A network plugin, a log collector and a node exporter.
constexpr std::array<Size, 3> kAgents = {{{0.1, 0.125}, {0.1, 0.25}, {0.05, 0.0625}}};

// Sorted by name.
kubeapi::ResourceList resourcesOf(const Size& size) {
  kubeapi::ResourceList list;
  if (size.cores > 0)
    list.emplace_back("cpu", Quantity::fromMilli(std::llround(size.cores * 1000)));
  if (size.gib > 0)
    list.emplace_back("memory", Quantity::fromInteger(std::llround(size.gib * 1024) << 20));
  if (size.gpus > 0)
    list.emplace_back("nvidia.com/gpu", Quantity::fromInteger(std::llround(size.gpus)));
  return list;
}

kubeapi::LabelSelector siblingsOf(const kubeapi::Pod& pod) {
  return {{{"app", kubeapi::SelectorOperator::kIn, {pod.meta.name}}}};
}

kubeapi::PodPtr daemonPod(std::size_t agent, const Size& requests, const base::Symbol& node) {
  const std::string name = "agent-" + std::to_string(agent);
  auto pod = std::make_shared<kubeapi::Pod>(podTemplate(name, requests));
  pod->meta.name = pod->meta.uid = name + "-" + node.str();
  pod->meta.owners.push_back({"apps/v1", "DaemonSet", name, name, true});
  pod->spec.containers.emplace_back().name = "sidecar";
  pod->spec.scheduler_name = kOtherScheduler;
  pod->spec.node_name = node;
  pod->status.phase = "Running";
  return pod;
}

}  // namespace

void addNode(Scenario& scenario, const Family& family, const NodePool& pool) {
  const std::size_t number = scenario.nodes.size();
  auto node = std::make_shared<kubeapi::Node>();
  node->meta.name = node->meta.uid = "node-" + std::to_string(number);
  node->meta.labels.set("kubernetes.io/os", "linux");
  node->meta.labels.set(kHostname, node->meta.name);
  node->meta.labels.set(kZone, "zone-" + std::to_string(number % family.zones));
  node->meta.labels.set("node.kubernetes.io/instance-type",
                        std::to_string(pool.cores) + "x" + std::to_string(pool.gib));
  if (pool.labelled) node->meta.labels.set(kPoolLabel, pool.name);
  const Size capacity{1.0 * pool.cores, 1.0 * pool.gib, 1.0 * pool.gpus};
  // About what the managed services of the large clouds reserve for the system.
  Size usable{capacity.cores * 0.9975 - 0.065, capacity.gib * 0.96 - 0.5, capacity.gpus};
  node->allocatable = resourcesOf(usable);
  node->allocatable.emplace_back("pods", Quantity::fromInteger(pool.max_pods));
  for (std::size_t agent = 0; agent < kAgents.size(); ++agent) {
    const Size requests = family.agents_without_requests ? Size() : kAgents[agent];
    scenario.daemon_pods.push_back(daemonPod(agent, requests, node->meta.name));
    usable.add(requests, -1);
  }
  scenario.nodes.push_back({std::move(node), capacity, usable});
}

kubeapi::Pod podTemplate(const std::string& name, const Size& requests) {
  kubeapi::Pod pod;
  pod.meta.ns = "default";
  pod.meta.name = name;
  pod.meta.labels.set("app", name);
  pod.spec.scheduler_name = kOurScheduler;
  kubeapi::Container& container = pod.spec.containers.emplace_back();
  container.name = "main";
  container.requests = resourcesOf(requests);
  pod.status.phase = "Pending";
  return pod;
}

void spreadSoftly(kubeapi::Pod& pod) {
  for (const char* key : {kZone, kHostname}) {
    kubeapi::TopologySpreadConstraint& constraint = pod.spec.spread.emplace_back();
    constraint.topology_key = key;
    constraint.do_not_schedule = false;
    constraint.label_selector = siblingsOf(pod);
  }
}

void keepApart(kubeapi::Pod& pod) {
  kubeapi::PodAffinityTerm& term = pod.spec.affinity.pod_anti_affinity.required.emplace_back();
  term.topology_key = kHostname;
  term.label_selector = siblingsOf(pod);
}

void keepBeside(kubeapi::Pod& pod, const kubeapi::Pod& other) {
  kubeapi::PodAffinityTerm& term = pod.spec.affinity.pod_affinity.required.emplace_back();
  term.topology_key = kHostname;
  term.label_selector = siblingsOf(other);
}

void setRequests(kubeapi::Pod& pod, const Size& requests) {
  pod.spec.containers.front().requests = resourcesOf(requests);
}

}  // namespace stowage::scenarios
