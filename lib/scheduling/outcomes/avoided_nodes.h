// AvoidedNodes: the nodes that an attempt avoids, by ascending slot, and what is left of its
// candidates. Plain values.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <span>
#include <vector>

#include "base/symbols.h"
#include "placement/cluster_state.h"

namespace stowage::scheduling {

struct AvoidedNode {
  placement::NodeIndex node = placement::kNoNode;
  std::uint32_t rank = 0;  // 1: the least bad of them
};
using AvoidedNodes = std::vector<AvoidedNode>;

// Nodes that every pod takes only if no other node fits.
struct AvoidedByAll {
  std::vector<base::Symbol> emptying;  // by the rebalancer; they go before the hot ones
  std::vector<base::Symbol> hot;       // by their real usage

  [[nodiscard]] bool empty() const { return emptying.empty() && hot.empty(); }
};
inline const AvoidedByAll kNoneAvoided;

inline AvoidedNodes avoidedNodes(const placement::ClusterState& state,
                                 const std::vector<base::Symbol>& least_bad_first) {
  AvoidedNodes nodes;
  for (const base::Symbol& name : least_bad_first) {
    const placement::NodeIndex node = state.findNode(name);
    const auto rank = static_cast<std::uint32_t>(nodes.size() + 1);
    if (node != placement::kNoNode) nodes.push_back({node, rank});
  }
  std::sort(nodes.begin(), nodes.end(),
            [](const AvoidedNode& a, const AvoidedNode& b) { return a.node < b.node; });
  return nodes;
}

// 0: it is not avoided.
inline std::uint32_t rankOf(placement::NodeIndex node, std::span<const AvoidedNode> avoided) {
  const auto at = std::lower_bound(
      avoided.begin(), avoided.end(), node,
      [](const AvoidedNode& each, placement::NodeIndex n) { return each.node < n; });
  return at == avoided.end() || at->node != node ? 0 : at->rank;
}

// Keeps those that are not avoided; where there are none, the least bad one.
template <typename Candidate, typename NodeOf>
void keepLeastAvoided(std::vector<Candidate>& candidates, std::span<const AvoidedNode> avoided,
                      const NodeOf& node_of) {
  if (avoided.empty() || candidates.empty()) return;
  std::uint32_t lowest = std::numeric_limits<std::uint32_t>::max();
  for (const Candidate& candidate : candidates) {
    lowest = std::min(lowest, rankOf(node_of(candidate), avoided));
    if (lowest == 0) break;
  }
  std::erase_if(candidates, [&](const Candidate& candidate) {
    return rankOf(node_of(candidate), avoided) > lowest;
  });
}

}  // namespace stowage::scheduling
