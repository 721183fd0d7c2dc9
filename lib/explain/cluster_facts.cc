#include "explain/cluster_facts.h"

#include <algorithm>
#include <utility>

namespace stowage::explain {
namespace {

using kubeapi::RequestSource;

const Symbol& podCount() {
  static const Symbol pods("pods");
  return pods;
}

std::int64_t amountIn(const kubeapi::ResourceAmounts& amounts, const Symbol& resource) {
  for (const auto& [name, amount] : amounts) {
    if (name == resource) return amount;
  }
  return 0;
}

std::int64_t requestOf(const kubeapi::Pod& pod, const Symbol& resource,
                       const kubeapi::SchedulerFeatures& features) {
  if (resource == podCount()) return 1;
  return amountIn(kubeapi::podRequests(pod, RequestSource::kSpecOrStatus, features).amounts,
                  resource);
}

void add(NodeFacts& facts, const kubeapi::Pod& pod) {
  const auto requests = kubeapi::podRequests(pod, RequestSource::kSpecOrStatus, facts.features);
  for (auto& [name, amount] : facts.requested) {
    const std::int64_t more = name == podCount() ? 1 : amountIn(requests.amounts, name);
    amount = kubeapi::saturatingAdd(amount, more);
  }
}

}  // namespace

std::int64_t NodeFacts::allocatableOf(const Symbol& resource) const {
  return amountIn(allocatable, resource);
}

std::int64_t NodeFacts::freeFor(const kubeapi::Pod& pod, const Symbol& resource) const {
  std::int64_t taken = amountIn(requested, resource);
  const auto isItself = [&](const kubeapi::PodPtr& other) {
    return other->meta.uid == pod.meta.uid;
  };
  if (pod.spec.node_name == node->meta.name && std::any_of(pods.begin(), pods.end(), isItself))
    taken = kubeapi::saturatingSub(taken, requestOf(pod, resource, features));
  for (const kubeapi::PodPtr& other : promised) {
    if (isItself(other) || other->spec.priority < pod.spec.priority) continue;
    taken = kubeapi::saturatingAdd(taken, requestOf(*other, resource, features));
  }
  return std::max<std::int64_t>(kubeapi::saturatingSub(allocatableOf(resource), taken), 0);
}

NodeFacts factsOf(kubeapi::NodePtr node, std::vector<kubeapi::PodPtr> pods,
                  const kubeapi::SchedulerFeatures& features) {
  NodeFacts facts;
  facts.features = features;
  facts.allocatable = kubeapi::nodeAllocatable(*node);
  facts.requested = facts.allocatable;
  for (auto& [name, amount] : facts.requested) amount = 0;
  facts.node = std::move(node);
  facts.pods = std::move(pods);
  for (const kubeapi::PodPtr& pod : facts.pods) add(facts, *pod);
  return facts;
}

ClusterFacts::ClusterFacts(const simulation::ClusterObjects& objects,
                           const kubeapi::SchedulerFeatures& features)
    : objects_(objects), features_(features) {
  nodes_.reserve(objects.all<kubeapi::Node>().size());
  for (const kubeapi::NodePtr& node : objects.all<kubeapi::Node>()) {
    places_.emplace(node->meta.name, nodes_.size());
    nodes_.push_back(factsOf(node, {}, features));
  }
  for (const kubeapi::PodPtr& pod : objects.all<kubeapi::Pod>()) {
    if (kubeapi::isTerminal(*pod)) continue;
    const bool placed = !pod->spec.node_name.empty();
    const auto found = places_.find(placed ? pod->spec.node_name : pod->status.nominated_node);
    if (found == places_.end()) continue;
    NodeFacts& facts = nodes_[found->second];
    (placed ? facts.pods : facts.promised).push_back(pod);
    if (placed) add(facts, *pod);
  }
}

const NodeFacts* ClusterFacts::find(const Symbol& node) const {
  const auto found = places_.find(node);
  return found == places_.end() ? nullptr : &nodes_[found->second];
}

const kubeapi::OwnerReference* controllerOf(const kubeapi::ObjectMeta& meta) {
  const auto found = std::find_if(meta.owners.begin(), meta.owners.end(),
                                  [](const auto& owner) { return owner.controller; });
  return found == meta.owners.end() ? nullptr : &*found;
}

}  // namespace stowage::explain
