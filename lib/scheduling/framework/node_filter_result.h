// NodeFilterResult: the result of all filters for one node. Plain value.
#pragma once

#include <algorithm>
#include <span>

#include "placement/cluster_state.h"
#include "placement/filter_result.h"

namespace stowage::scheduling {

struct NodeFilterResult {
  placement::NodeIndex node = placement::kNoNode;
  placement::FilterResult result;
};

// Returns the node's entry, or null if it has none. `list` must be sorted by node index.
inline const NodeFilterResult* findNode(std::span<const NodeFilterResult> list,
                                        placement::NodeIndex node) {
  const auto at = std::lower_bound(
      list.begin(), list.end(), node,
      [](const NodeFilterResult& each, placement::NodeIndex n) { return each.node < n; });
  return at == list.end() || at->node != node ? nullptr : &*at;
}

}  // namespace stowage::scheduling
