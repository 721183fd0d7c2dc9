// AvoidedNodes lists the nodes that a pod should use only as a last resort, sorted by node index.
// The functions here build the list and apply it to candidate nodes.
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
  std::uint32_t rank = 0;  // Ranks start at 1. A higher rank is avoided more strongly.
};
using AvoidedNodes = std::vector<AvoidedNode>;

// Nodes that every pod takes only if no other node fits.
struct AvoidedByAll {
  // The rebalancer is emptying these nodes. They are still preferred to hot nodes.
  std::vector<base::Symbol> emptying;
  std::vector<base::Symbol> hot;  // These nodes have a high measured usage.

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

// Returns 0 if the node is not avoided.
inline std::uint32_t rankOf(placement::NodeIndex node, std::span<const AvoidedNode> avoided) {
  const auto at = std::lower_bound(
      avoided.begin(), avoided.end(), node,
      [](const AvoidedNode& each, placement::NodeIndex n) { return each.node < n; });
  return at == avoided.end() || at->node != node ? 0 : at->rank;
}

// Removes the candidates on avoided nodes. If all are avoided, it keeps those of the lowest rank.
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
