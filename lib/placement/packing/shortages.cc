// Which special resources the cluster is short of, and how much of them is stranded: free on a node
// that lacks the cpu or memory that pods need beside them.
#include <algorithm>
#include <utility>

#include "placement/packing/target_workload.h"

namespace stowage::placement {
namespace {

// Pods that need half as much cpu and memory as the mean can still use the node.
constexpr double kThrift = 2;
// The pods of a cluster that is emptier than this do not tell what will be left over.
constexpr double kLeastTellingShare = 0.1;

bool allNodesHave(const ClusterState& state, ResourceId resource) {
  for (NodeIndex node = 0; node < state.slots(); ++node) {
    if (state.present(node) && state.allocatable(resource, node) == 0) return false;
  }
  return true;
}

// Of all that the cluster has.
double allocatedShare(const ClusterState& state, ResourceId resource) {
  double requested = 0;
  double allocatable = 0;
  for (NodeIndex node = 0; node < state.slots(); ++node) {
    if (!state.present(node)) continue;
    requested += static_cast<double>(state.requested(resource, node));
    allocatable += static_cast<double>(state.allocatable(resource, node));
  }
  return allocatable > 0 ? requested / allocatable : 0;
}

// 1 for the resource that runs out first, if all nodes have it. Nothing is lost with a resource
// that will be left over anyway. Where many nodes lack it, S keeps the other pods on those.
double shortagePrice(double share, double highest_share, std::int64_t lacking) {
  if (highest_share <= 0) return 0;
  const double need = share / highest_share * static_cast<double>(1000 - lacking) / 1000;
  const double beyond_two_thirds = std::max(3 * need - 2, 0.0);
  return beyond_two_thirds * beyond_two_thirds;
}

}  // namespace

// Running pods tell what runs out. The arrivals may be those of one large Deployment.
TargetWorkload::PerResource TargetWorkload::allocatedShares() const {
  PerResource shares{};
  for (std::size_t r = 0; r < resources_.size(); ++r) {
    shares[r] = allocatedShare(state_, resources_[r].resource);
  }
  return shares;
}

// Huge pages or RDMA that all nodes have plenty of are not what the nodes are there for. To keep
// them usable and in balance, pods would be spread over all nodes.
void TargetWorkload::dropSurplus() {
  const PerResource shares = allocatedShares();
  const double highest = std::ranges::max(shares);
  if (highest < kLeastTellingShare) return;
  std::vector<Resource> kept;
  for (std::size_t r = 0; r < resources_.size(); ++r) {
    const Resource& resource = resources_[r];
    if (resource.special && shortagePrice(shares[r], highest, 0) <= 0 &&
        allNodesHave(state_, resource.resource)) {
      state_.releaseResource(resource.resource);
    } else {
      kept.push_back(resource);
    }
  }
  resources_ = std::move(kept);
}

void TargetWorkload::findShortages(const std::vector<ArrivalMix::Class>& classes) {
  shortages_.clear();
  if (special_ == 0) return;
  const PerResource shares = allocatedShares();
  for (std::size_t s = 0; s < resources_.size(); ++s) {
    const double price = shortagePrice(shares[s], std::ranges::max(shares), resources_[s].lacking);
    if (!resources_[s].special || price <= 0) continue;
    PerResource asked{};  // by the pods that ask for this resource
    for (const ArrivalMix::Class& kind : classes) {
      const std::vector<Amount>& amounts = kind.requests->amounts;
      if (std::ranges::count(amounts, resources_[s].resource, &Amount::resource) == 0) continue;
      for (const Amount& amount : amounts) {
        const std::size_t r = resource_of_[amount.resource];
        if (r < kMaxResources) asked[r] += static_cast<double>(amount.value) * kind.count;
      }
    }
    Short& shortage = shortages_.emplace_back(Short{.resource = s, .price = price});
    for (std::size_t r = 0; r < resources_.size(); ++r) {
      if (resources_[r].special || asked[r] <= 0) continue;
      shortage.usable_with[r] = kThrift * asked[s] / asked[r];
    }
  }
}

std::int64_t TargetWorkload::strandedOf(const Amounts& free, std::uint32_t exempt) const {
  double stranded = 0;
  for (const Short& shortage : shortages_) {
    if ((exempt >> shortage.resource & 1U) != 0) continue;
    const auto amount = static_cast<double>(free[shortage.resource]);
    double usable = amount;
    for (std::size_t r = 0; r < resources_.size(); ++r) {
      const double each = shortage.usable_with[r];
      if (each > 0) usable = std::min(usable, static_cast<double>(free[r]) * each);
    }
    const double room = (amount - usable) * resources_[shortage.resource].unit[0];
    stranded += shortage.price * std::min(room, kMostRoom);
  }
  return static_cast<std::int64_t>(stranded);
}

}  // namespace stowage::placement
