#include "placement/packing/packing_snapshot.h"

#include <algorithm>
#include <cstdlib>

namespace stowage::placement {

PackingSnapshot::PackingSnapshot(ClusterState& state, ClusterFacts& facts,
                                 const PackingWeights& weights, const Devices* devices)
    : state_(state),
      facts_(facts),
      weights_(weights),
      typical_pods_(state, std::max<std::size_t>(weights.window, 1)),
      scale_(state),
      usage_(state, facts, scale_),
      fragmentation_(scale_, devices),
      scarcity_(scale_),
      opening_(scale_) {}

void PackingSnapshot::arrived(const Requests& requests, const NodeSelection& selection) {
  typical_pods_.arrived(requests, selection);
  ++arrivals_;
}

bool PackingSnapshot::renewIfStale() {
  const bool stale = generation_ == 0 || !usage_.update() || isStale();
  if (stale) renew();
  return stale;
}

void PackingSnapshot::setDevices(const Devices* devices) {
  fragmentation_.setDevices(devices);
  renew();
}

bool PackingSnapshot::isStale() const {
  constexpr std::int64_t kParts = 64;
  const auto has_changed = [&](NodeClass of) {
    const NodeUsage::Sums& then = sums_at_renewal_[of];
    const NodeUsage::Sums& now = usage_.sums()[of];
    return std::max({std::abs(now.capacity - then.capacity), std::abs(now.in_use - then.in_use),
                     std::abs(now.requested - then.requested)}) > then.capacity / kParts;
  };
  return arrivals_ >= arrivals_at_next_renewal_ || has_changed(kPlain) || has_changed(kAccelerated);
}

void PackingSnapshot::renew() {
  facts_.renew();
  const std::vector<TypicalPod> pods = typical_pods_.estimate(facts_);
  scale_.renew(facts_, pods);
  usage_.renew();
  fragmentation_.renew(pods);
  scarcity_.renew(facts_, usage_.all(), pods);
  if (weights_.price > 0) opening_.renew(usage_.all(), scarcity_);
  ++generation_;
  sums_at_renewal_ = usage_.sums();
  // A renewal reads all nodes and pods, so larger clusters renew less often.
  const auto running = static_cast<std::uint64_t>(usage_.workloadPods());
  const auto longest =
      std::max<std::uint64_t>({weights_.window, running / 8, state_.nodeCount(), 1});
  arrivals_at_next_renewal_ =
      arrivals_ + std::clamp<std::uint64_t>(3 * std::max(arrivals_, running), 1, longest);
}

bool PackingSnapshot::isFullerAndAlike(NodeIndex node, NodeIndex other) {
  const NodeUsage::Node here = usage_.at(node);
  const NodeUsage::Node& there = usage_.at(other);
  return here.node_class == there.node_class &&
         scale_.worth(here.free) * scale_.worth(there.allocatable) <
             scale_.worth(there.free) * scale_.worth(here.allocatable);
}

std::int64_t PackingSnapshot::meanPodsThatFit(const NodeUsage::Node& node) const {
  constexpr double kMaxPods = 1e6;
  const ResourceScale::Amounts& mean = scale_.meanPod(node.node_class);
  double pods = std::min(node.free[ResourceScale::kPodsAt], kMaxPods);
  for (std::size_t r = 0; r < scale_.resources().size(); ++r) {
    if (mean[r] > 0 && node.allocatable[r] > 0) pods = std::min(pods, node.free[r] / mean[r]);
  }
  return static_cast<std::int64_t>(pods);
}

}  // namespace stowage::placement
