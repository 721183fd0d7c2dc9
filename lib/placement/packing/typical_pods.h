// TypicalPods: what the next pods will probably ask for, estimated from the pods that run and from
// the last arrivals. Pods with equal requests that accept the same nodes are one shape.
// Single-threaded. Holds references to the resources of the requests that it keeps.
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
  std::vector<Amount> amounts;  // held only until the cluster changes
  std::uint64_t nodes_key = 0;
  std::shared_ptr<const AcceptedNodes> nodes;  // null: all
  double share = 0;                            // of all pods
};

class TypicalPods {
 public:
  // `window`: the arrivals that count, at least 1. `state` outlives it.
  TypicalPods(ClusterState& state, std::size_t window) : state_(state), window_(window) {}
  ~TypicalPods();
  TypicalPods(const TypicalPods&) = delete;
  TypicalPods& operator=(const TypicalPods&) = delete;

  void arrived(const Requests& requests, const NodeSelection& selection);
  // The most frequent shape first. The order in which pods were placed does not matter.
  [[nodiscard]] std::vector<TypicalPod> estimate(const ClusterFacts& facts) const;

 private:
  struct Shape {
    std::vector<Amount> amounts;
    std::uint64_t nodes_key = 0;
    std::shared_ptr<const AcceptedNodes> nodes;
    std::size_t pods = 0;
  };
  using Shapes = std::unordered_map<std::uint64_t, Shape>;  // by hash

  static Shapes::iterator count(Shapes& shapes, const Requests& requests,
                                const NodeSelection& selection);
  void forgetOldest();

  ClusterState& state_;
  const std::size_t window_;
  Shapes shapes_;                       // of the arrivals
  std::deque<std::uint64_t> arrivals_;  // oldest first
};

}  // namespace stowage::placement
