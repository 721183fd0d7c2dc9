#include "placement/consistent_hash/consistent_hash.h"

#include <cmath>

#include "placement/selection/text_hash.h"

namespace stowage::placement {
namespace {

// If epsilon allows fewer extra pods than this, the limit is rounded up to whole pods. Otherwise
// many pods would miss their first choice.
constexpr double kFewPods = 4;
// This tolerates the rounding errors in a sum of many loads.
constexpr double kSumRounding = 1 + 1e-9;

// Returns a hash that is uniformly distributed between 0 and 1, excluding both.
double drawOf(std::uint64_t key_hash, const HashedNode& node) {
  return (static_cast<double>(hashOfBoth(key_hash, node.name_hash) >> 12) + 0.5) * 0x1.0p-52;
}

double rankOf(double draw, double capacity) { return capacity / -std::log(draw); }

// Rules out most nodes without computing a logarithm, because -log(x) is at least 1 - x.
bool surelyBehind(double draw, double capacity, double rank) {
  return capacity <= rank * (1 - draw);
}

}  // namespace

double rankInOrder(std::uint64_t key_hash, const HashedNode& node) {
  return rankOf(drawOf(key_hash, node), node.capacity);
}

bool isBelowLoadLimit(const HashedNode& node, const HashedPod& pod, const HashLimits& limits) {
  const double share = limits.mean_load * node.capacity;
  const double cap = (1 + limits.epsilon) * share;
  if (node.load + pod.size <= cap * kSumRounding) return true;
  return limits.epsilon * share < kFewPods * pod.size && node.load * kSumRounding < cap;
}

NodeIndex selectByHash(std::span<const HashedNode> nodes, const HashedPod& pod,
                       const HashLimits& limits) {
  const HashedNode* best = nullptr;
  double best_rank = 0;
  const HashedNode* emptiest = nullptr;
  for (const HashedNode& node : nodes) {
    if (emptiest == nullptr || node.load * emptiest->capacity < emptiest->load * node.capacity) {
      emptiest = &node;
    }
    if (best != nullptr && best->goes_first && !node.goes_first) continue;
    const bool outranks = best == nullptr || node.goes_first != best->goes_first;
    const double draw = drawOf(pod.key_hash, node);
    if (!outranks && surelyBehind(draw, node.capacity, best_rank)) continue;
    const double rank = rankOf(draw, node.capacity);
    if (!outranks && rank <= best_rank) continue;
    if (!isBelowLoadLimit(node, pod, limits)) continue;
    best = &node;
    best_rank = rank;
  }
  if (best == nullptr) best = emptiest;
  return best == nullptr ? kNoNode : best->node;
}

}  // namespace stowage::placement
