// PackingScore sends a pod to the node on which it costs least. packing.cc explains the cost. The
// same cluster and the same arrivals always give the same scores. Single-threaded, and without I/O.
#pragma once

#include <cstdint>

#include "placement/packing/packing_cache.h"
#include "placement/packing/packing_snapshot.h"
#include "placement/packing/packing_terms.h"
#include "placement/packing/room_taken.h"
#include "placement/packing/spread_goal.h"

namespace stowage::placement {

// Describes the devices that a pod would get on a node, beyond their amount.
struct DeviceChoice {
  std::int64_t blocked =
      0;  // The free partitions that become unusable, in thousandths of a device.
  std::int64_t skipped = 0;  // The number of preferred kinds of devices that the node cannot offer.
};

struct PodTraits {
  bool pinned = false;    // The pod can never be moved.
  bool followed = false;  // Later pods must run on the same node, as a CI job beside its runner.
  RoomTaken room_taken = {};  // Unlike the other traits, this depends on the node.
};

class PackingScore {
 public:
  // `state`, `facts` and `devices` must outlive the score. `devices` is null if none are shared.
  PackingScore(ClusterState& state, ClusterFacts& facts, const PackingWeights& weights,
               const Devices* devices = nullptr)
      : snapshot_(state, facts, weights, devices), cache_(snapshot_) {}

  // Call this for the first attempt to place a pod, but not for retries.
  void arrived(const Requests& requests, const NodeSelection& selection = {}) {
    snapshot_.arrived(requests, selection);
  }
  // Call this before each decision. If it returns true, discard all earlier scores.
  bool renewIfStale() { return snapshot_.renewIfStale(); }
  PackingSnapshot& snapshot() { return snapshot_; }

  // Returns the cost of a pod on a node on which it fits.
  [[nodiscard]] PackingTerms terms(NodeIndex node, const Requests& requests, PodTraits traits = {},
                                   DeviceChoice choice = {});
  // Returns the negated cost, so higher is better. It is rounded, so that similar nodes tie. The
  // first of them then fills up, and the others stay empty.
  [[nodiscard]] std::int64_t score(NodeIndex node, const Requests& requests, PodTraits traits = {},
                                   DeviceChoice choice = {});

  // Returns whether a replica may go to `other` instead of `best`, because the goal is worth what
  // that costs other pods and the bill.
  [[nodiscard]] bool isAlternative(const Requests& requests, NodeIndex best, NodeIndex other,
                                   SpreadGoal goal);

 private:
  PackingSnapshot snapshot_;
  PackingCache cache_;
};

}  // namespace stowage::placement
