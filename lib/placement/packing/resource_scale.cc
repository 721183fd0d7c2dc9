#include "placement/packing/resource_scale.h"

#include <algorithm>
#include <tuple>

namespace stowage::placement {
namespace {

constexpr double kMeanNode = 1000;

std::size_t nodesWith(const ClusterState& state, ResourceId id) {
  std::size_t nodes = 0;
  for (NodeIndex node = 0; node < state.slots(); ++node)
    nodes += state.allocatable(id, node) > 0 ? 1 : 0;
  return nodes;
}

}  // namespace

ResourceScale::~ResourceScale() { release(); }

void ResourceScale::release() {
  for (const Resource& resource : resources_) state_.releaseResource(resource.id);
}

void ResourceScale::renew(const ClusterFacts& facts, std::span<const TypicalPod> pods) {
  chooseResources(facts, pods);
  positions_.assign(state_.resources(), kMaxResources);
  for (std::size_t r = 0; r < resources_.size(); ++r)
    positions_[resources_[r].id] = static_cast<std::uint8_t>(r);
  measureMeanNodes();
  measureMeanPods(pods);
}

// CPU, memory and pods always count. The other positions go to accelerators, then to the resources
// that most pods request, and then to scarce ones.
void ResourceScale::chooseResources(const ClusterFacts& facts, std::span<const TypicalPod> pods) {
  std::vector<double> asking(state_.resources(), 0);
  for (const TypicalPod& pod : pods) {
    for (const Amount& amount : pod.amounts) asking[amount.resource] += pod.share;
  }
  std::vector<Resource> chosen;
  for (const ResourceId id : {kCpu, kMemory, kPods})
    chosen.push_back({.id = id, .weight = facts.weightOf(id)});
  const auto always = static_cast<std::ptrdiff_t>(chosen.size());
  offered_.assign(state_.resources(), false);
  for (ResourceId id = kEphemeralStorage; id < state_.resources(); ++id) {
    const std::size_t nodes = nodesWith(state_, id);
    offered_[id] = nodes > 0;
    if (nodes == 0 || id == kPods) continue;
    Resource resource{.id = id, .weight = facts.weightOf(id)};
    if (id >= kFirstScalar) {
      resource.accelerator = resource.weight > 0;
      const double share = static_cast<double>(nodes) / static_cast<double>(state_.nodeCount());
      resource.scarce = share < 1 && (resource.accelerator || share <= facts.scarceUpTo(id));
    }
    if (resource.accelerator || resource.scarce || asking[id] > 0) chosen.push_back(resource);
  }
  std::ranges::sort(chosen.begin() + always, chosen.end(), {}, [&](const Resource& resource) {
    return std::tuple(!resource.accelerator, -asking[resource.id],
                      state_.resourceName(resource.id).view());
  });
  chosen.resize(std::min(chosen.size(), kMaxResources));
  for (const Resource& resource : chosen) state_.acquireResource(state_.resourceName(resource.id));
  release();
  resources_ = std::move(chosen);
}

void ResourceScale::measureMeanNodes() {
  std::array<double, kNodeClasses> nodes{};
  std::array<double, kNodeClasses> total{};
  mean_worth_ = 0;
  std::array<Amounts, kNodeClasses> sums{};
  for (Resource& resource : resources_)
    resource.capacity[resource.accelerator ? kAccelerated : kPlain] = resource.weight;
  for (NodeIndex node = 0; node < state_.slots(); ++node) {
    if (!state_.present(node)) continue;
    const Amounts amounts = allocatable(node);
    const NodeClass of = classOf(amounts);
    ++nodes[of];
    total[of] += capacity(amounts, of);
    mean_worth_ += worth(amounts) / static_cast<double>(state_.nodeCount());
    for (std::size_t r = 0; r < resources_.size(); ++r) sums[of][r] += amounts[r];
  }
  const NodeClass usual = nodes[kPlain] > 0 ? kPlain : kAccelerated;
  for (std::size_t r = 0; r < kMaxResources; ++r)
    mean_node_[r] = sums[usual][r] / std::max(nodes[usual], 1.0);
  for (const NodeClass of : {kPlain, kAccelerated}) {
    if (total[of] <= 0) continue;
    for (Resource& resource : resources_)
      resource.capacity[of] *= kMeanNode * nodes[of] / total[of];
  }
}

void ResourceScale::measureMeanPods(std::span<const TypicalPod> pods) {
  mean_pods_ = {};
  for (const TypicalPod& pod : pods) {
    const Amounts requests = requested(pod.amounts);
    Amounts& sums = mean_pods_[classOf(requests)];
    for (std::size_t r = 0; r < resources_.size(); ++r) sums[r] += pod.share * requests[r];
  }
  for (Amounts& sums : mean_pods_) {
    const double share = sums[kPodsAt];
    for (double& sum : sums) sum = share > 0 ? sum / share : 0;
  }
}

bool ResourceScale::hasNewResource(NodeIndex node) const {
  for (ResourceId id = kFirstScalar; id < state_.resources(); ++id) {
    if (state_.allocatable(id, node) > 0 && (id >= offered_.size() || !offered_[id])) return true;
  }
  return false;
}

ResourceScale::Amounts ResourceScale::allocatable(NodeIndex node) const {
  Amounts amounts{};
  for (std::size_t r = 0; r < resources_.size(); ++r)
    amounts[r] = static_cast<double>(state_.allocatable(resources_[r].id, node));
  return amounts;
}

ResourceScale::Amounts ResourceScale::requested(std::span<const Amount> amounts) const {
  Amounts pod{};
  pod[kPodsAt] = 1;
  for (const Amount& amount : amounts) {
    const std::size_t r = positionOf(amount.resource);
    if (r < kMaxResources) pod[r] = static_cast<double>(amount.value);
  }
  return pod;
}

ResourceScale::Amounts ResourceScale::free(NodeIndex node) const {
  Amounts amounts{};
  for (std::size_t r = 0; r < resources_.size(); ++r)
    amounts[r] =
        static_cast<double>(std::max<std::int64_t>(state_.free(resources_[r].id, node), 0));
  return amounts;
}

NodeClass ResourceScale::classOf(const Amounts& amounts) const {
  for (std::size_t r = kPodsAt + 1; r < resources_.size(); ++r) {
    if (resources_[r].accelerator && amounts[r] > 0) return kAccelerated;
  }
  return kPlain;
}

double ResourceScale::capacity(const Amounts& amounts, NodeClass of) const {
  double sum = 0;
  for (std::size_t r = 0; r < resources_.size(); ++r)
    sum += amounts[r] * resources_[r].capacity[of];
  return sum;
}

double ResourceScale::worth(const Amounts& amounts) const {
  double sum = 0;
  for (std::size_t r = 0; r < resources_.size(); ++r) sum += amounts[r] * resources_[r].weight;
  return sum;
}

bool ResourceScale::holds(const Amounts& free, const Amounts& pod) const {
  for (std::size_t r = 0; r < resources_.size(); ++r) {
    if (pod[r] > free[r]) return false;
  }
  return true;
}

ResourceScale::Amounts ResourceScale::without(Amounts free, const Amounts& pod) const {
  for (std::size_t r = 0; r < resources_.size(); ++r) free[r] = std::max(free[r] - pod[r], 0.0);
  return free;
}

}  // namespace stowage::placement
