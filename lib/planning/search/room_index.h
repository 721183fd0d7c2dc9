// RoomIndex: finds the next node that has enough free capacity for a pod, without visiting the full
// ones. It is a segment tree of the largest free amount of each resource. The filters have the last
// word. If pods use more memory than they request, memory has a second, last column in which each
// pod counts with the larger of the two. Single-threaded.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "placement/cluster_state.h"

namespace stowage::planning {

class RoomIndex {
 public:
  // `state` outlives it. No node is found before its update().
  RoomIndex(const placement::ClusterState& state, std::vector<placement::ResourceId> resources,
            bool counts_usage);

  // Returns the indexed resources. Only the scheduler's filters check the others.
  [[nodiscard]] const std::vector<placement::ResourceId>& resources() const { return resources_; }
  // Returns the requested amount of each of resources().
  [[nodiscard]] std::vector<std::int64_t> amountsOf(const placement::Requests& requests,
                                                    std::int64_t excess_memory) const;
  [[nodiscard]] bool countsUsage() const { return counts_usage_; }
  // Returns the free amounts, at least 0, in the order of resources(). All are -1 if the node is
  // hidden.
  [[nodiscard]] std::span<const std::int64_t> freeOn(placement::NodeIndex node) const {
    return {at(leaves_ + node), resources_.size()};
  }

  // Reads the node again. `excess_memory` is what its pods use beyond their requests.
  void update(placement::NodeIndex node, bool hidden, std::int64_t excess_memory);
  // Returns the first node at or after `from` that has these amounts free, or kNoNode.
  [[nodiscard]] placement::NodeIndex next(std::span<const std::int64_t> amounts,
                                          placement::NodeIndex from) const;

 private:
  [[nodiscard]] const std::int64_t* at(std::size_t position) const {
    return most_.data() + position * resources_.size();
  }

  const placement::ClusterState& state_;
  std::vector<placement::ResourceId> resources_;
  const bool counts_usage_;
  const std::size_t leaves_;
  std::vector<std::int64_t> most_;  // [position][resource]; the root is at 1
};

}  // namespace stowage::planning
