#include "simulation/node_loads.h"

#include <algorithm>
#include <map>

#include "simulation/pod_moves.h"

namespace stowage::simulation {

NodeLoads::NodeLoads(const ClusterObjects& objects, const kubeapi::SchedulerFeatures& features)
    : features_(features) {
  for (const auto& node : objects.all<kubeapi::Node>()) {
    places_.emplace(node->meta.name, nodes_.size());
    Node& added = nodes_.emplace_back();
    added.name = node->meta.name;
    added.allocatable = kubeapi::nodeAllocatable(*node);
    added.requested.resize(added.allocatable.size());
    added.staying.resize(added.allocatable.size());
  }
}

void NodeLoads::count(const kubeapi::Pod& pod, const Symbol& node, int sign) {
  const auto found = places_.find(node);
  if (found == places_.end()) return;
  Node& counted = nodes_[found->second];
  const bool stays = mobilityOf(pod) == Mobility::kStays;
  if (!stays) counted.pods += static_cast<std::size_t>(sign);
  const auto requests = kubeapi::podRequests(pod, kubeapi::RequestSource::kSpecOrStatus, features_);
  // Both are sorted by name.
  auto at = counted.allocatable.begin();
  for (const auto& [resource, amount] : requests.amounts) {
    while (at != counted.allocatable.end() && at->first < resource) ++at;
    if (at == counted.allocatable.end()) return;
    if (at->first != resource) continue;
    const auto place = static_cast<std::size_t>(at - counted.allocatable.begin());
    counted.requested[place] = kubeapi::saturatingAdd(counted.requested[place], sign * amount);
    if (stays)
      counted.staying[place] = kubeapi::saturatingAdd(counted.staying[place], sign * amount);
  }
}

std::vector<NodeLoad> NodeLoads::all() const {
  static const Symbol cpu("cpu");
  static const Symbol memory("memory");
  std::vector<NodeLoad> loads;
  loads.reserve(nodes_.size());
  for (const Node& node : nodes_) {
    NodeLoad& load = loads.emplace_back();
    load.node = node.name;
    load.pods = node.pods;
    for (std::size_t i = 0; i < node.allocatable.size(); ++i) {
      const auto& [resource, amount] = node.allocatable[i];
      if (amount <= 0) continue;
      const double share = static_cast<double>(node.requested[i]) / static_cast<double>(amount);
      if (resource == cpu) load.cpu = share;
      if (resource == memory) load.memory = share;
      if (resource == cpu || resource == memory || kubeapi::isExtendedResource(resource.view()))
        load.fullest = std::max(load.fullest, share);
    }
  }
  return loads;
}

std::vector<Symbol> NodeLoads::removable(const std::vector<Symbol>& order) const {
  std::map<Symbol, std::int64_t> free;
  for (const Node& node : nodes_) {
    for (std::size_t i = 0; i < node.allocatable.size(); ++i) {
      const auto& [resource, amount] = node.allocatable[i];
      free[resource] = kubeapi::saturatingAdd(free[resource], amount - node.requested[i]);
    }
  }
  std::vector<Symbol> going;
  for (const Symbol& name : order) {
    const Node& node = nodes_[places_.at(name)];
    const auto lost = [&](std::size_t i) { return node.allocatable[i].second - node.staying[i]; };
    bool spare = true;
    for (std::size_t i = 0; i < node.allocatable.size(); ++i)
      spare &= node.allocatable[i].second <= 0 || free[node.allocatable[i].first] >= lost(i);
    if (!spare) continue;
    for (std::size_t i = 0; i < node.allocatable.size(); ++i)
      free[node.allocatable[i].first] -= lost(i);
    going.push_back(name);
  }
  return going;
}

}  // namespace stowage::simulation
