// Selects the node with the highest total score. Ties go to the highest tie value, and then to the
// lowest slot, so equal nodes fill up one after another.
#pragma once

#include <span>

#include "placement/selection/selection.h"

namespace stowage::placement {

// Finds that node among nodes that are offered one at a time, in the order of their slots.
class FirstOfBest {
 public:
  // Whether a node with these values would be selected now.
  [[nodiscard]] bool beatenBy(std::int64_t score, std::int64_t tie) const {
    return selected_.node == kNoNode || score > selected_.score ||
           (score == selected_.score && tie > selected_.tie);
  }
  void offer(const ScoredNode& node) {
    if (beatenBy(node.score, node.tie)) selected_ = node;
  }
  // The result has kNoNode if no node was offered.
  [[nodiscard]] const ScoredNode& selected() const { return selected_; }

 private:
  ScoredNode selected_;
};

inline ScoredNode selectFirst(std::span<const ScoredNode> nodes) {
  FirstOfBest best;
  for (const ScoredNode& node : nodes) best.offer(node);
  return best.selected();
}

}  // namespace stowage::placement
