// ResourceScale selects the resources that Packing considers, and converts them to one number.
// Capacity is the weighted sum of resources, in thousandths of the mean node. Accelerators are
// extended resources with a weight, such as GPUs. A node is bought for its accelerators, so only
// they count as its capacity, and its CPU and memory decide whether pods can still use them.
// The scale changes only in renew(). Single-threaded.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "placement/cluster_state.h"
#include "placement/packing/cluster_facts.h"
#include "placement/packing/typical_pods.h"

namespace stowage::placement {

// Says whether a node has accelerators, or a pod requests them. It is used as an array index.
enum NodeClass : std::uint8_t { kPlain, kAccelerated, kNodeClasses };

class ResourceScale {
 public:
  static constexpr std::size_t kMaxResources = 8;
  // One amount for each entry of resources(). The first three positions are fixed.
  using Amounts = std::array<double, kMaxResources>;
  static constexpr std::size_t kCpuAt = 0;
  static constexpr std::size_t kMemoryAt = 1;
  static constexpr std::size_t kPodsAt = 2;

  struct Resource {
    ResourceId id = 0;
    double weight = 0;
    bool accelerator = false;
    bool scarce = false;  // Pods that do not request the resource should leave it usable.
    std::array<double, kNodeClasses> capacity{};  // The capacity of one unit of the resource.
  };

  // `state` must outlive this object.
  explicit ResourceScale(ClusterState& state) : state_(state) {}
  ~ResourceScale();
  ResourceScale(const ResourceScale&) = delete;
  ResourceScale& operator=(const ResourceScale&) = delete;

  void renew(const ClusterFacts& facts, std::span<const TypicalPod> pods);
  // Whether the node has an extended resource that no node had at renew().
  [[nodiscard]] bool hasNewResource(NodeIndex node) const;

  [[nodiscard]] const std::vector<Resource>& resources() const { return resources_; }
  // Returns kMaxResources for a resource that Packing ignores.
  [[nodiscard]] std::size_t positionOf(ResourceId id) const {
    return id < positions_.size() ? positions_[id] : kMaxResources;
  }
  [[nodiscard]] Amounts allocatable(NodeIndex node) const;
  // Converts the requests of one pod, and adds its pod slot.
  [[nodiscard]] Amounts requested(std::span<const Amount> amounts) const;
  // Returns 0 for a resource that is overcommitted.
  [[nodiscard]] Amounts free(NodeIndex node) const;

  // Returns the mean requests of the typical pods of a class, or zeros if there are none.
  [[nodiscard]] const Amounts& meanPod(NodeClass of) const { return mean_pods_[of]; }
  // Returns the mean of the plain nodes, or of all nodes if none is plain.
  [[nodiscard]] const Amounts& meanNode() const { return mean_node_; }
  // Returns the worth of the mean node.
  [[nodiscard]] double meanWorth() const { return mean_worth_; }

  [[nodiscard]] NodeClass classOf(const Amounts& amounts) const;
  [[nodiscard]] double capacity(const Amounts& amounts, NodeClass of) const;
  // Returns the weighted sum of all resources.
  [[nodiscard]] double worth(const Amounts& amounts) const;
  [[nodiscard]] bool holds(const Amounts& free, const Amounts& pod) const;
  [[nodiscard]] Amounts without(Amounts free, const Amounts& pod) const;

 private:
  void chooseResources(const ClusterFacts& facts, std::span<const TypicalPod> pods);
  void measureMeanNodes();
  void measureMeanPods(std::span<const TypicalPod> pods);
  void release();

  ClusterState& state_;
  std::vector<Resource> resources_;
  std::vector<std::uint8_t> positions_;  // Indexed by ResourceId.
  std::vector<bool> offered_;            // Says for each ResourceId whether some node has it.
  std::array<Amounts, kNodeClasses> mean_pods_{};
  Amounts mean_node_{};
  double mean_worth_ = 0;
};

}  // namespace stowage::placement
