// RecentArrivals: the last pods that a profile has tried for the first time, for snapshots. Each is
// kept as a pod without a name that has only what scores learn from: its requests, and the nodes
// that it accepts. Pods of one shape share one object. Single-threaded. Memory is bounded by the
// window, whatever pods contain.
#pragma once

#include <cstddef>
#include <deque>
#include <vector>

#include "kubeapi/pod.h"
#include "scheduling/shapes/shape.h"

namespace stowage::scheduling {

class RecentArrivals {
 public:
  // Sets how many pods are kept from now on.
  void setWindow(std::size_t window) { window_ = window; }
  // `amounts` must be the result of typicalAmountsOf() for the shape.
  void add(const Shape& shape, const kubeapi::ResourceAmounts& amounts);
  // Replaces the contents with the newest of `pods` that fit the window. `pods` must be oldest
  // first.
  void assign(const std::vector<kubeapi::PodPtr>& pods);
  // Oldest first.
  [[nodiscard]] std::vector<kubeapi::PodPtr> list() const { return {pods_.begin(), pods_.end()}; }

 private:
  std::size_t window_ = 0;
  std::deque<kubeapi::PodPtr> pods_;
};

}  // namespace stowage::scheduling
