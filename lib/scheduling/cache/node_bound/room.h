// Room is the capacity that other pods should leave on one node for its node-bound pods. It is a
// plain value, which is valid until the node or its pods change.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "placement/packing/room_taken.h"
#include "scheduling/cache/node_info.h"

namespace stowage::scheduling {

// What a pod needs in addition to its requests, if it can run on only one node.
enum class RoomNeed : std::uint8_t { kNone, kGrowth, kGrowthAndSurge };

// The pods of one workload that can run only on the node.
struct BoundPods {
  std::vector<const CachedPod*> running = {};
  std::int64_t absent = 0;
  // If a resource is listed twice, the larger amount counts.
  std::vector<placement::Amount> next_requests = {};
  std::vector<kubeapi::HostPort> ports = {};
  bool surges = false;
  bool has_claims = false;
};

class Room {
 public:
  Room() = default;
  Room(const NodeView& node, std::span<const BoundPods> workloads);

  [[nodiscard]] bool empty() const { return free_.empty(); }
  // The room must not be empty. `own` is what the pod itself would need on this node.
  [[nodiscard]] placement::RoomTaken takenBy(const placement::Requests& requests,
                                             std::span<const kubeapi::HostPort> ports,
                                             RoomNeed own) const;
  // Returns whether other pods have already taken some of the room.
  [[nodiscard]] bool isShort() const;
  // The number of node-bound pods with claims, including absent ones.
  [[nodiscard]] std::int64_t podsWithClaims() const { return pods_with_claims_; }

  friend bool operator==(const Room&, const Room&) = default;

 private:
  // It is indexed by resource. Sums of doubles cannot overflow, and are exact for real sizes.
  using Amounts = std::vector<double>;

  [[nodiscard]] Amounts amountsOf(std::span<const placement::Amount> requests) const;
  [[nodiscard]] Amounts nextSizeOf(const BoundPods& pods) const;
  [[nodiscard]] Amounts growthOf(const BoundPods& pods, double returning) const;

  Amounts free_;  // The requests of terminating pods count as free.
  Amounts to_return_;
  Amounts to_grow_;
  Amounts to_surge_;  // Rollouts can take turns, so only the largest surge pod counts.
  std::vector<kubeapi::HostPort> ports_;  // The host ports of absent pods.
  std::int64_t pods_with_claims_ = 0;
};

}  // namespace stowage::scheduling
