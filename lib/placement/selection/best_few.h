// BestFew keeps the few nodes with the highest tie values, of those that are offered in the order
// of their slots. Of equal nodes, it keeps the earlier ones. Plain value.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

#include "placement/selection/selection.h"

namespace stowage::placement {

class BestFew {
 public:
  static constexpr std::size_t kCount = 12;

  [[nodiscard]] bool wouldKeep(std::int64_t tie) const { return tie > lowest_; }
  void offer(const ScoredNode& node) {
    if (!wouldKeep(node.tie)) return;
    size_ = std::min(size_ + 1, kCount);
    std::size_t at = size_ - 1;
    for (; at > 0 && nodes_[at - 1].tie < node.tie; --at) nodes_[at] = nodes_[at - 1];
    nodes_[at] = node;
    if (size_ == kCount) lowest_ = nodes_.back().tie;
  }
  // The best node comes first.
  [[nodiscard]] std::span<ScoredNode> nodes() { return {nodes_.data(), size_}; }

 private:
  std::array<ScoredNode, kCount> nodes_;
  std::size_t size_ = 0;
  std::int64_t lowest_ = INT64_MIN;
};

}  // namespace stowage::placement
