// selectRandom: the best of d nodes drawn at random ("power of d choices"). With d = 2 and the
// number of pods as worth, the fullest node of n has about ln ln n pods more than the mean, however
// many pods there are; with one random node it would have ever more. Cost: d nodes, not all.
// Sources: Azar et al., Balanced Allocations, SIAM J. Comput. 29 (1999); Berenbrink et al.,
// SIAM J. Comput. 35 (2006) for many pods per node.
// Nodes of different sizes are drawn in proportion to their capacity: with uniform draws, a few
// large nodes among many small ones would hardly ever be among the d.
// Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "base/rng.h"
#include "placement/selection/candidates.h"

namespace stowage::placement {

// `count` different positions below `size`, all equally likely, in ascending order; every position
// if there are no more. Cost: count, not size.
std::vector<std::size_t> drawPositions(std::size_t size, std::size_t count, base::Rng& rng);

// `count` different nodes in the order of slots; all if there are no more.
std::vector<NodeIndex> drawNodes(const Candidates& nodes, std::size_t count, base::Rng& rng);
// Likewise, each about as likely as its `capacity(node)` is large, which is positive. Cost: count
// and 30 more nodes, not all.
std::vector<NodeIndex> drawNodesByCapacity(const Candidates& nodes, std::size_t count,
                                           base::Rng& rng,
                                           const std::function<std::int64_t(NodeIndex)>& capacity);

// `worth(node)` is a number, the higher the better; of equal nodes the first in the order of slots
// is selected. kNoNode: there are no nodes.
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
