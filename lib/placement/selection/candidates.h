// Candidates is a view of the sorted nodes that a policy selects from. It refers either to a list
// or to all feasible nodes of a ScoreIndex, so a policy that reads only a few nodes needs no full
// list. The list or index must outlive the view.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "placement/cluster_state.h"
#include "placement/score_index.h"

namespace stowage::placement {

class Candidates {
 public:
  explicit Candidates(std::span<const NodeIndex> nodes) : nodes_(nodes), size_(nodes.size()) {}
  explicit Candidates(const ScoreIndex& index) : index_(&index), size_(index.count()) {}

  [[nodiscard]] std::size_t size() const { return size_; }
  // `position` is below size().
  [[nodiscard]] NodeIndex at(std::size_t position) const {
    return index_ == nullptr ? nodes_[position] : index_->at(position);
  }
  // Sets `out` to all candidates.
  void list(std::vector<NodeIndex>& out) const {
    if (index_ == nullptr) {
      out.assign(nodes_.begin(), nodes_.end());
    } else {
      index_->list(out);
    }
  }

 private:
  const ScoreIndex* index_ = nullptr;
  std::span<const NodeIndex> nodes_;
  std::size_t size_;
};

}  // namespace stowage::placement
