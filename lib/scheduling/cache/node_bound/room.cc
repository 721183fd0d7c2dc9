#include "scheduling/cache/node_bound/room.h"

#include <algorithm>
#include <cmath>

namespace stowage::scheduling {
namespace {

using placement::ResourceId;

// Other resources, such as GPUs, come in whole units and are not expected to grow.
double quarterOf(ResourceId resource, double amount) {
  return resource == placement::kCpu || resource == placement::kMemory ? std::ceil(amount / 4) : 0;
}

void addTimes(std::vector<double>& sum, const std::vector<double>& amounts, double times) {
  for (std::size_t r = 0; r < sum.size(); ++r) sum[r] += times * amounts[r];
}

void raiseTo(std::vector<double>& largest, const std::vector<double>& amounts) {
  for (std::size_t r = 0; r < largest.size(); ++r) largest[r] = std::max(largest[r], amounts[r]);
}

double copiesThatFit(const std::vector<double>& amounts, const std::vector<double>& free,
                     double wanted) {
  for (std::size_t r = 0; r < free.size(); ++r) {
    if (amounts[r] > 0) wanted = std::min(wanted, std::floor(free[r] / amounts[r]));
  }
  return std::max(wanted, 0.0);
}

double missingShare(double needed, double left) {
  return needed > 0 ? std::clamp(1 - left / needed, 0.0, 1.0) : 0;
}

}  // namespace

Room::Amounts Room::amountsOf(std::span<const placement::Amount> requests) const {
  Amounts amounts(free_.size());
  amounts[placement::kPods] = 1;
  for (const auto& [resource, value] : requests)
    amounts[resource] = std::max(amounts[resource], static_cast<double>(value));
  return amounts;
}

Room::Amounts Room::nextSizeOf(const BoundPods& pods) const {
  Amounts size = amountsOf(pods.next_requests);
  for (const CachedPod* pod : pods.running)
    raiseTo(size, amountsOf(pod->requests->amounts().amounts));
  return size;
}

// The result includes the difference to a larger template that is still being rolled out.
Room::Amounts Room::growthOf(const BoundPods& pods, double returning) const {
  const Amounts size = nextSizeOf(pods);
  const auto running = static_cast<double>(pods.running.size());
  Amounts growth(size.size());
  for (ResourceId r = 0; r < size.size(); ++r)
    growth[r] = running * size[r] + (running + returning) * quarterOf(r, size[r]);
  for (const CachedPod* pod : pods.running)
    addTimes(growth, amountsOf(pod->requests->amounts().amounts), -1);
  return growth;
}

// Nothing is left for a pod that would not fit even if all other workloads left the node. Returning
// is the most urgent need, so it is served first.
Room::Room(const NodeView& node, std::span<const BoundPods> workloads)
    : free_(node.state.resources()), to_return_(free_), to_grow_(free_), to_surge_(free_) {
  for (ResourceId r = 0; r < free_.size(); ++r)
    free_[r] = static_cast<double>(node.state.free(r, node.info.index));
  Amounts possible = free_;
  for (const CachedPod* pod : node.info.pods) {
    if (pod->role == PodRole::kDaemon || (pod->role == PodRole::kWorkload && workloads.empty()))
      continue;
    const Amounts size = amountsOf(pod->requests->amounts().amounts);
    addTimes(possible, size, 1);
    if (pod->role == PodRole::kTerminating) addTimes(free_, size, 1);
  }
  for (const BoundPods& pods : workloads) {
    for (const CachedPod* pod : pods.running)
      addTimes(possible, amountsOf(pod->requests->amounts().amounts), -1);
    if (pods.has_claims) pods_with_claims_ += std::ssize(pods.running) + pods.absent;
  }
  for (const BoundPods& pods : workloads) {
    const Amounts size = nextSizeOf(pods);
    const double returning = copiesThatFit(size, possible, static_cast<double>(pods.absent));
    addTimes(to_return_, size, returning);
    addTimes(possible, size, -returning);
    addTimes(to_grow_, growthOf(pods, returning), 1);
    if (returning > 0) ports_.insert(ports_.end(), pods.ports.begin(), pods.ports.end());
  }
  for (const BoundPods& pods : workloads) {
    if (pods.surges && copiesThatFit(nextSizeOf(pods), possible, 1) > 0)
      raiseTo(to_surge_, nextSizeOf(pods));
  }
  for (ResourceId r = 0; r < free_.size(); ++r)
    to_grow_[r] = std::min(to_grow_[r], std::max(possible[r] - to_surge_[r], 0.0));
}

placement::RoomTaken Room::takenBy(const placement::Requests& requests,
                                   std::span<const kubeapi::HostPort> ports, RoomNeed own) const {
  for (const kubeapi::HostPort& port : ports) {
    if (std::ranges::any_of(ports_,
                            [&](const auto& needed) { return kubeapi::conflicts(needed, port); }))
      return {1, 1};
  }
  placement::RoomTaken taken;
  const auto take = [&](ResourceId r, double asked) {
    if (r >= free_.size()) return;
    const double growth = to_grow_[r] + (own == RoomNeed::kNone ? 0 : quarterOf(r, asked));
    const double surge = std::max(to_surge_[r], own == RoomNeed::kGrowthAndSurge ? asked : 0);
    const double left = free_[r] - asked;
    taken.of_all = std::max(taken.of_all, missingShare(to_return_[r] + growth + surge, left));
    taken.of_return = std::max(taken.of_return, missingShare(to_return_[r], left));
  };
  take(placement::kPods, 1);
  for (const auto& [resource, value] : requests.amounts) take(resource, static_cast<double>(value));
  return taken;
}

bool Room::isShort() const {
  for (std::size_t r = 0; r < free_.size(); ++r) {
    if (missingShare(to_return_[r] + to_grow_[r] + to_surge_[r], free_[r]) > 0) return true;
  }
  return false;
}

}  // namespace stowage::scheduling
