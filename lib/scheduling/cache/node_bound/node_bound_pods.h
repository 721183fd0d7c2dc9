// A pod is node-bound if its claims and selectors leave it only one node, as a local volume does.
// NodeBoundPods computes the room that such pods need there to restart, to return after a stop, and
// to grow by a quarter. Packing, the planner and the rebalancer all ask it.
// Single-threaded. The ClusterCache owns it, and passes the changes on to it.
#pragma once

#include <cstdint>
#include <vector>

#include "scheduling/cache/node_bound/expected_pods.h"
#include "scheduling/cache/node_bound/room.h"

namespace stowage::scheduling {

class ClusterCache;

class NodeBoundPods {
 public:
  explicit NodeBoundPods(ClusterCache& cache);

  [[nodiscard]] ExpectedPods& expected() { return expected_; }
  [[nodiscard]] const ExpectedPods& expected() const { return expected_; }
  [[nodiscard]] const OnlyNodeFinder& finder() const { return finder_; }
  void onStorageChange(const StorageChange& change);
  // Call this when a node comes, goes or gets other labels.
  void onNodeChange();
  // Call this after the cache has the node's change. A deleted node is not cordoned.
  void setCordoned(const Symbol& node, bool is_cordoned);
  // Call this for a pod that is pending, or that was removed from the cache.
  void onAbsentPod(const kubeapi::PodPtr& pod);

  // Call this after changes, and before the functions below. It may invalidate cached scores.
  void update();

  // Returns what the pod would need if a new volume bound it to its node.
  [[nodiscard]] RoomNeed needWithNewVolume(const kubeapi::Pod& pod) const;
  [[nodiscard]] std::vector<BoundPods> podsOn(placement::NodeIndex node) const;
  // The result is valid until the next call.
  const Room& roomOn(placement::NodeIndex node);
  placement::RoomTaken roomTakenOn(placement::NodeIndex node, const placement::Requests& requests,
                                   std::span<const kubeapi::HostPort> ports,
                                   RoomNeed own = RoomNeed::kNone);

 private:
  struct KnownRoom {
    std::uint64_t node_version = 0;
    Room room;
  };

  [[nodiscard]] bool isBound(CachedPod& pod) const;
  void addRequests(const kubeapi::PodPtr& pod, BoundPods& to) const;
  [[nodiscard]] Room computeRoom(placement::NodeIndex node) const;

  ClusterCache& cache_;
  OnlyNodeFinder finder_;
  ExpectedPods expected_;
  std::vector<KnownRoom> rooms_;  // Indexed by node.
  std::uint32_t epoch_ = 1;       // It rises when all pods must be checked against the nodes again.
  std::size_t staleness_ = 0;     // It is 0 if no node has changed in this epoch.
};

}  // namespace stowage::scheduling
