#include "placement/random/random.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

namespace stowage::placement {

// Floyd's algorithm (Bentley and Floyd, CACM 30, 1987): one random number for each position.
std::vector<std::size_t> drawPositions(std::size_t size, std::size_t count, base::Rng& rng) {
  std::vector<std::size_t> drawn;
  if (count >= size) {
    drawn.resize(size);
    std::iota(drawn.begin(), drawn.end(), std::size_t{0});
    return drawn;
  }
  drawn.reserve(count);
  for (std::size_t last = size - count; last < size; ++last) {
    const std::size_t position = rng.below(last + 1);
    const auto at = std::lower_bound(drawn.begin(), drawn.end(), position);
    if (at != drawn.end() && *at == position) {
      drawn.push_back(last);  // This keeps the list sorted.
    } else {
      drawn.insert(at, position);
    }
  }
  return drawn;
}

std::vector<NodeIndex> drawNodes(const Candidates& nodes, std::size_t count, base::Rng& rng) {
  std::vector<NodeIndex> drawn;
  drawn.reserve(std::min(count, nodes.size()));
  for (const std::size_t position : drawPositions(nodes.size(), count, rng))
    drawn.push_back(nodes.at(position));
  return drawn;
}

// Takes a weighted sample from a larger uniform one. Each node draws an exponentially distributed
// time with its capacity as the rate, and the earliest nodes win.
std::vector<NodeIndex> drawNodesByCapacity(const Candidates& nodes, std::size_t count,
                                           base::Rng& rng,
                                           const std::function<std::int64_t(NodeIndex)>& capacity) {
  constexpr std::size_t kMoreNodes = 30;
  std::vector<NodeIndex> drawn = drawNodes(nodes, count + kMoreNodes, rng);
  if (drawn.size() <= count) return drawn;
  std::vector<std::pair<double, NodeIndex>> times;
  times.reserve(drawn.size());
  for (const NodeIndex node : drawn)
    times.emplace_back(-std::log(1 - rng.uniform()) / static_cast<double>(capacity(node)), node);
  std::nth_element(times.begin(), times.begin() + static_cast<std::ptrdiff_t>(count), times.end());
  drawn.resize(count);
  for (std::size_t i = 0; i < count; ++i) drawn[i] = times[i].second;
  std::sort(drawn.begin(), drawn.end());
  return drawn;
}

}  // namespace stowage::placement
