#include "replay/cluster.h"

#include <algorithm>
#include <string>

#include "placement/resource_fit.h"

namespace stowage::replay {
namespace {

using placement::Amount;
using placement::FilterResult;
using placement::Fit;

constexpr std::int64_t kPodsOnNode = 1000;

placement::ResourceId devicesOf(const Workload& workload, placement::ClusterState& state) {
  return workload.devices == kNoResource
             ? placement::kCpu
             : state.acquireResource(workload.resources[workload.devices]);
}

}  // namespace

Cluster::Cluster(const Workload& workload)
    : workload_(workload),
      devices_(devicesOf(workload, state_), kDeviceShares),
      running_(workload.shapes.size()),
      placed_(workload.pods.size()),
      groups_(workload.nodes.size()) {
  for (const std::string& name : workload.resources) {
    columns_.push_back(state_.acquireResource(name));
  }
  for (std::size_t i = 0; i < workload.nodes.size(); ++i) addNode(i);
  Workload::Kind kinds = 0;
  for (const Workload::Node& node : workload.nodes) kinds = std::max(kinds, node.kind + 1);
  for (const Workload::Shape& shape : workload.shapes) {
    placement::Requests& requests = requests_.emplace_back();
    for (std::size_t r = 0; r < columns_.size(); ++r) {
      if (shape.amounts[r] > 0) requests.amounts.push_back({columns_[r], shape.amounts[r]});
    }
    std::ranges::sort(requests.amounts, {}, &Amount::resource);
    requests.non_zero_cpu = shape.amounts[0];
    requests.non_zero_memory = shape.amounts[1];
    std::vector<std::uint8_t>& accepts = accepts_.emplace_back();
    if (shape.kinds.empty()) continue;
    accepts.resize(kinds, 0);
    for (const Workload::Kind kind : shape.kinds) {
      if (kind < kinds) accepts[kind] = 1;
    }
  }
}

void Cluster::addNode(std::size_t index) {
  const Workload::Node& offers = workload_.nodes[index];
  const NodeIndex node = state_.addNode("node-" + std::to_string(index));
  std::vector<Amount> amounts = {{placement::kPods, kPodsOnNode}};
  for (std::size_t r = 0; r < columns_.size(); ++r) {
    amounts.push_back({columns_[r], offers.amounts[r]});
  }
  state_.setAllocatable(node, amounts);
  if (devices() != nullptr) {
    devices_.setCount(node,
                      static_cast<std::size_t>(offers.amounts[workload_.devices] / kDeviceShares));
  }
}

FilterResult Cluster::check(std::uint32_t shape, NodeIndex node) const {
  const Workload::Shape& asked = workload_.shapes[shape];
  if (!accepts(shape, node)) return {.fit = Fit::kUnresolvable};
  const FilterResult fit = placement::resourceFit(state_, node, requests_[shape], 0);
  if (fit.fit != Fit::kFits) return fit;
  const bool has_devices =
      devices() == nullptr || devices_.fits(node, asked.amounts[workload_.devices]);
  const bool within_limit =
      asked.most_on_node == 0 || podsOf(asked.limited_group, node) < asked.most_on_node;
  return has_devices && within_limit ? fit : FilterResult{.fit = Fit::kUnschedulable};
}

void Cluster::place(std::uint32_t pod, NodeIndex node, std::uint32_t device) {
  const std::uint32_t shape = workload_.pods[pod].shape;
  placed_[pod].node = node;
  ++running_[shape];
  if (devices() != nullptr) {
    placed_[pod].devices =
        devices_.take(node, workload_.shapes[shape].amounts[workload_.devices], device);
  }
  countLimited(workload_.shapes[shape], node, 1);
  state_.place(node, requests_[shape]);
}

void Cluster::remove(std::uint32_t pod) {
  Placed& placed = placed_[pod];
  if (placed.node == placement::kNoNode) return;
  const std::uint32_t shape = workload_.pods[pod].shape;
  if (devices() != nullptr) {
    devices_.giveBack(placed.node, workload_.shapes[shape].amounts[workload_.devices],
                      placed.devices);
  }
  countLimited(workload_.shapes[shape], placed.node, -1);
  state_.remove(placed.node, requests_[shape]);
  --running_[shape];
  placed = {};
}

std::uint32_t Cluster::podsOf(std::uint32_t group, NodeIndex node) const {
  const auto found = std::ranges::find(groups_[node], group, &OnNode::group);
  return found == groups_[node].end() ? 0 : found->pods;
}

void Cluster::countLimited(const Workload::Shape& shape, NodeIndex node, int change) {
  if (shape.most_on_node == 0) return;
  std::vector<OnNode>& groups = groups_[node];
  auto found = std::ranges::find(groups, shape.limited_group, &OnNode::group);
  if (found == groups.end()) {
    groups.push_back({shape.limited_group, 0});
    found = groups.end() - 1;
  }
  found->pods = static_cast<std::uint32_t>(static_cast<int>(found->pods) + change);
  if (found->pods == 0) groups.erase(found);
}

}  // namespace stowage::replay
