// TypicalPods estimates the requests of future pods from the running pods and the recent arrivals.
// Pods with equal requests and selectors have the same shape. The object keeps the resource columns
// of those arrivals acquired in ClusterState. Single-threaded.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <unordered_map>
#include <vector>

#include "placement/cluster_state.h"
#include "placement/packing/cluster_facts.h"

namespace stowage::placement {

struct TypicalPod {
  std::vector<Amount> amounts;  // The resource ids are valid only until the cluster changes.
  std::uint64_t nodes_key = 0;
  std::shared_ptr<const AcceptedNodes> nodes;  // This is null if the pod accepts all nodes.
  double share = 0;                            // The share of all pods that have this shape.
};

class TypicalPods {
 public:
  // `window` is the number of arrivals to keep, at least 1. `state` must outlive this object.
  TypicalPods(ClusterState& state, std::size_t window) : state_(state), window_(window) {}
  ~TypicalPods();
  TypicalPods(const TypicalPods&) = delete;
  TypicalPods& operator=(const TypicalPods&) = delete;

  void arrived(const Requests& requests, const NodeSelection& selection);
  // Returns the most frequent shape first, regardless of the order in which pods were placed.
  [[nodiscard]] std::vector<TypicalPod> estimate(const ClusterFacts& facts) const;

 private:
  struct Shape {
    std::vector<Amount> amounts;
    std::uint64_t nodes_key = 0;
    std::shared_ptr<const AcceptedNodes> nodes;
    std::size_t pods = 0;
  };
  using Shapes = std::unordered_map<std::uint64_t, Shape>;  // The key is the shape's hash.

  static Shapes::iterator count(Shapes& shapes, const Requests& requests,
                                const NodeSelection& selection);
  void forgetOldest();

  ClusterState& state_;
  const std::size_t window_;
  Shapes shapes_;                       // The shapes of the recent arrivals.
  std::deque<std::uint64_t> arrivals_;  // Their hashes, oldest first.
};

}  // namespace stowage::placement
