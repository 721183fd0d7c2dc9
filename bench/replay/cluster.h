// Cluster: the nodes of a workload and the pods on them, on the scheduler's own ClusterState.
// Single-threaded. The workload outlives it.
#pragma once

#include <cstdint>
#include <vector>

#include "placement/cluster_state.h"
#include "placement/devices.h"
#include "placement/filter_result.h"
#include "replay/workload.h"

namespace stowage::replay {

using placement::NodeIndex;

class Cluster {
 public:
  explicit Cluster(const Workload& workload);

  [[nodiscard]] const Workload& workload() const { return workload_; }
  placement::ClusterState& state() { return state_; }
  [[nodiscard]] const placement::ClusterState& state() const { return state_; }
  // Null: no resource consists of devices.
  [[nodiscard]] const placement::Devices* devices() const {
    return workload_.devices == kNoResource ? nullptr : &devices_;
  }
  // The column of a resource of the workload.
  [[nodiscard]] placement::ResourceId resource(std::size_t index) const { return columns_[index]; }
  // What a pod of the shape adds to its node.
  [[nodiscard]] const placement::Requests& requests(std::uint32_t shape) const {
    return requests_[shape];
  }
  // Whether the node is of a kind that pods of the shape accept.
  [[nodiscard]] bool accepts(std::uint32_t shape, NodeIndex node) const {
    const std::vector<std::uint8_t>& kinds = accepts_[shape];
    return kinds.empty() || kinds[workload_.nodes[node].kind] != 0;
  }
  // Whether a pod of the shape fits on the node now. Depends on nothing but the shape and the node.
  [[nodiscard]] placement::FilterResult check(std::uint32_t shape, NodeIndex node) const;

  // A pod of the workload, by its number. A share of a device takes `device`.
  void place(std::uint32_t pod, NodeIndex node, std::uint32_t device);
  void remove(std::uint32_t pod);
  // How many pods of the shape are on nodes.
  [[nodiscard]] std::uint32_t running(std::uint32_t shape) const { return running_[shape]; }
  // kNoNode: the pod is nowhere.
  [[nodiscard]] NodeIndex nodeOf(std::uint32_t pod) const { return placed_[pod].node; }

 private:
  struct Placed {
    NodeIndex node = placement::kNoNode;
    placement::DeviceSet devices = 0;
  };
  struct OnNode {
    std::uint32_t group = 0;
    std::uint32_t pods = 0;
  };
  void addNode(std::size_t index);
  [[nodiscard]] std::uint32_t podsOf(std::uint32_t group, NodeIndex node) const;
  void countLimited(const Workload::Shape& shape, NodeIndex node, int change);

  const Workload& workload_;
  placement::ClusterState state_;
  placement::Devices devices_;
  std::vector<placement::ResourceId> columns_;      // [resource]
  std::vector<placement::Requests> requests_;       // [shape]
  std::vector<std::vector<std::uint8_t>> accepts_;  // [shape][kind]; empty: all
  std::vector<std::uint32_t> running_;              // [shape]
  std::vector<Placed> placed_;                      // [pod]
  std::vector<std::vector<OnNode>> groups_;         // [node]; only groups that have a limit
};

}  // namespace stowage::replay
