#include "scheduling/plugins/consistent_hash/placed_loads.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "kubeapi/owners.h"
#include "placement/selection/text_hash.h"
#include "scheduling/plugins/consistent_hash/pod_key.h"

namespace stowage::scheduling {

using placement::NodeIndex;

HashedIdentity identityOf(const kubeapi::Pod& pod, const ConsistentHashArgs& args) {
  const std::uint64_t owner = placement::hashOfText(ownerKey(pod));
  const kubeapi::OwnerReference* controller = kubeapi::controllerOf(pod.meta);
  HashedIdentity identity;
  identity.key = args.key == ConsistentHashArgs::Key::kOwner
                     ? owner
                     : placement::hashOfText(podKey(pod, args));
  identity.workload = placement::hashOfBoth(identity.key, owner);
  if (controller != nullptr) identity.generation = placement::hashOfText(controller->uid.view());
  return identity;
}

double PlacedLoads::sizeOf(const placement::Requests& requests) const {
  if (resource_ == placement::kPods) return 1;
  std::int64_t amount = 0;
  for (const placement::Amount& each : requests.amounts) {
    if (each.resource == resource_) amount = each.value;
  }
  // As in the score plugins, a pod without requests counts with default amounts.
  if (resource_ == placement::kCpu) amount = std::max(amount, requests.non_zero_cpu);
  if (resource_ == placement::kMemory) amount = std::max(amount, requests.non_zero_memory);
  return static_cast<double>(amount);
}

void PlacedLoads::refresh() {
  const placement::ClusterState& state = cache_.state();
  if (complete_ && version_ == state.version()) return;
  changed_.clear();
  if (!complete_ || !state.changedSince(version_, changed_)) {
    changed_.resize(state.slots());
    std::iota(changed_.begin(), changed_.end(), NodeIndex{0});
  } else {
    std::sort(changed_.begin(), changed_.end());
    changed_.erase(std::unique(changed_.begin(), changed_.end()), changed_.end());
  }
  nodes_.resize(state.slots());
  for (const NodeIndex node : changed_) read(node);
  complete_ = true;
  version_ = state.version();
}

void PlacedLoads::read(NodeIndex node) {
  std::vector<Group> groups;
  if (cache_.state().present(node)) {
    for (const CachedPod* pod : cache_.nodeAt(node).pods) {
      if (pod->pod->spec.scheduler_name.view() == scheduler_name_) add(groups, *pod);
    }
  }
  std::sort(groups.begin(), groups.end(),
            [](const Group& a, const Group& b) { return a.workload < b.workload; });
  Node& known = nodes_[node];
  setPlaces(node, known.groups, false);
  setPlaces(node, groups, true);
  known.load = 0;
  for (std::size_t i = 0; i < groups.size();) {
    double largest = 0;
    const std::uint64_t workload = groups[i].workload;
    for (; i < groups.size() && groups[i].workload == workload; ++i) {
      largest = std::max(largest, groups[i].load);
    }
    known.load += largest;
  }
  known.groups = std::move(groups);
}

void PlacedLoads::add(std::vector<Group>& groups, const CachedPod& pod) const {
  const HashedIdentity identity = identityOf(*pod.pod, args_);
  auto group = std::find_if(groups.begin(), groups.end(), [&](const Group& each) {
    return each.workload == identity.workload && each.generation == identity.generation;
  });
  if (group == groups.end()) {
    group = groups.insert(group, {identity.workload, identity.generation, 0, 0});
  }
  ++group->pods;
  group->load += sizeOf(pod.requests->amounts());
}

void PlacedLoads::setPlaces(NodeIndex node, const std::vector<Group>& groups, bool present) {
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const std::uint64_t workload = groups[i].workload;
    if (i > 0 && groups[i - 1].workload == workload) continue;
    std::vector<NodeIndex>& places = by_workload_[workload];
    const auto at = std::lower_bound(places.begin(), places.end(), node);
    if (present) {
      places.insert(at, node);
    } else {
      places.erase(at);
      if (places.empty()) by_workload_.erase(workload);
    }
  }
}

void PlacedLoads::placesFor(const HashedIdentity& pod, std::vector<Place>& out) const {
  out.clear();
  const auto nodes = by_workload_.find(pod.workload);
  if (nodes == by_workload_.end()) return;
  for (const NodeIndex node : nodes->second) {
    std::uint32_t earlier = 0;
    std::uint32_t alike = 0;
    for (const Group& group : nodes_[node].groups) {
      if (group.workload != pod.workload) continue;
      (group.generation == pod.generation ? alike : earlier) += group.pods;
    }
    if (earlier > 0) out.push_back({node, earlier > alike});
  }
}

}  // namespace stowage::scheduling
