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

void add(NodeFacts& facts, const kubeapi::Pod& pod) {
  const auto requests = kubeapi::podRequests(pod, RequestSource::kSpecOrStatus, facts.features);
  for (auto& [name, amount] : facts.requested) {
    // Do not count a request that a DRA claim serves. A node that has moved from a device plugin to
    // DRA still lists the resource with 0, and would look overcommitted.
    if (!pod.status.extended_resource_claim.empty() && facts.allocatableOf(name) == 0) continue;
    const std::int64_t more = name == podCount() ? 1 : amountIn(requests.amounts, name);
    amount = kubeapi::saturatingAdd(amount, more);
  }
}

}  // namespace

std::int64_t NodeFacts::allocatableOf(const Symbol& resource) const {
  return amountIn(allocatable, resource);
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

ClusterFacts::ClusterFacts(const snapshot::ClusterObjects& objects,
                           const kubeapi::SchedulerFeatures& features)
    : objects_(objects), features_(features) {
  nodes_.reserve(objects.all<kubeapi::Node>().size());
  for (const kubeapi::NodePtr& node : objects.all<kubeapi::Node>()) {
    node_indexes_.emplace(node->meta.name, nodes_.size());
    nodes_.push_back(factsOf(node, {}, features));
  }
  for (const kubeapi::PodPtr& pod : objects.all<kubeapi::Pod>()) {
    if (kubeapi::isTerminal(*pod)) continue;
    const bool placed = !pod->spec.node_name.empty();
    const auto found =
        node_indexes_.find(placed ? pod->spec.node_name : pod->status.nominated_node);
    if (found == node_indexes_.end()) continue;
    NodeFacts& facts = nodes_[found->second];
    (placed ? facts.pods : facts.nominated_pods).push_back(pod);
    if (placed) add(facts, *pod);
  }
}

const NodeFacts* ClusterFacts::find(const Symbol& node) const {
  const auto found = node_indexes_.find(node);
  return found == node_indexes_.end() ? nullptr : &nodes_[found->second];
}

}  // namespace stowage::explain
