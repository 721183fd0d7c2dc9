// ResourceScale: the resources that Packing looks at, and one measure for all of them. Capacity is
// a sum of resources by their weights, in thousandths of the mean node. A node with accelerators
// (extended resources that have a weight, such as GPUs) is there for their sake: only they are its
// capacity, and cpu and memory decide whether pods can still use them.
// A snapshot. Single-threaded.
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

// Of a node, and of a pod by what it requests. An index of arrays.
enum NodeClass : std::uint8_t { kPlain, kAccelerated, kNodeClasses };

class ResourceScale {
 public:
  static constexpr std::size_t kMaxResources = 8;
  // By position in resources(). The first three are these:
  using Amounts = std::array<double, kMaxResources>;
  static constexpr std::size_t kCpuAt = 0;
  static constexpr std::size_t kMemoryAt = 1;
  static constexpr std::size_t kPodsAt = 2;

  struct Resource {
    ResourceId id = 0;
    double weight = 0;
    bool accelerator = false;
    bool scarce = false;  // pods that do not request it should leave it usable
    std::array<double, kNodeClasses> capacity{};  // of one unit
  };

  // `state` outlives it.
  explicit ResourceScale(ClusterState& state) : state_(state) {}
  ~ResourceScale();
  ResourceScale(const ResourceScale&) = delete;
  ResourceScale& operator=(const ResourceScale&) = delete;

  void renew(const ClusterFacts& facts, std::span<const TypicalPod> pods);
  // Whether the node has an extended resource that no node had at renew().
  [[nodiscard]] bool hasNewResource(NodeIndex node) const;

  [[nodiscard]] const std::vector<Resource>& resources() const { return resources_; }
  // kMaxResources: Packing does not look at it.
  [[nodiscard]] std::size_t positionOf(ResourceId id) const {
    return id < positions_.size() ? positions_[id] : kMaxResources;
  }
  [[nodiscard]] Amounts allocatable(NodeIndex node) const;
  // Of one pod.
  [[nodiscard]] Amounts requested(std::span<const Amount> amounts) const;
  // Negative amounts are 0.
  [[nodiscard]] Amounts free(NodeIndex node) const;

  // Of the typical pods of a class; all 0 if there are none.
  [[nodiscard]] const Amounts& meanPod(NodeClass of) const { return mean_pods_[of]; }
  // Of a node.
  [[nodiscard]] double meanWorth() const { return mean_worth_; }

  [[nodiscard]] NodeClass classOf(const Amounts& amounts) const;
  [[nodiscard]] double capacity(const Amounts& amounts, NodeClass of) const;
  // The sum of all resources by their weights.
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
  std::vector<std::uint8_t> positions_;  // [id]
  std::vector<bool> offered_;            // [id]
  std::array<Amounts, kNodeClasses> mean_pods_{};
  double mean_worth_ = 0;
};

}  // namespace stowage::placement
