// Selects the best of d random nodes ("power of d choices"), without reading the others. If the
// emptier of two nodes wins, the fullest of n nodes has about ln ln n pods more than the mean,
// however many pods there are. With d = 1, that difference keeps growing.
// Nodes can be drawn in proportion to their capacity. Otherwise a few large nodes among many small
// ones would rarely be drawn.
// Sources: Azar et al., Balanced Allocations, SIAM J. Comput. 29 (1999); Berenbrink et al., SIAM J.
// Comput. 35 (2006) for many pods per node.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "base/rng.h"
#include "placement/selection/candidates.h"

namespace stowage::placement {

// Returns up to `count` different random positions below `size`, sorted. The time does not depend
// on `size`.
std::vector<std::size_t> drawPositions(std::size_t size, std::size_t count, base::Rng& rng);

// Returns up to `count` different random nodes, sorted.
std::vector<NodeIndex> drawNodes(const Candidates& nodes, std::size_t count, base::Rng& rng);
// Like drawNodes(), but a node's chance is roughly proportional to its capacity, which must be
// positive. It reads only `count` + 30 nodes.
std::vector<NodeIndex> drawNodesByCapacity(const Candidates& nodes, std::size_t count,
                                           base::Rng& rng,
                                           const std::function<std::int64_t(NodeIndex)>& capacity);

// Returns the first node with the highest `worth(node)`, or kNoNode if there are no nodes.
template <typename Worth>
NodeIndex bestOfDrawn(const std::vector<NodeIndex>& drawn, const Worth& worth) {
  NodeIndex best = kNoNode;
  std::int64_t highest = 0;
  for (const NodeIndex node : drawn) {
    const std::int64_t value = worth(node);
    if (best != kNoNode && value <= highest) continue;
    best = node;
    highest = value;
  }
  return best;
}

template <typename Worth>
NodeIndex selectRandom(const Candidates& nodes, std::size_t d, base::Rng& rng, const Worth& worth) {
  return bestOfDrawn(drawNodes(nodes, d, rng), worth);
}

}  // namespace stowage::placement
