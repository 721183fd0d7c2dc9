// The part of NodeSearch that passes over a node with too many replicas (ReplicaSpreading). The
// members of a gang fail together wherever they are, so the rule does not apply to them.
#include <algorithm>
#include <utility>

#include "placement/score_index.h"
#include "placement/selection/first.h"
#include "scheduling/framework/node_search.h"

namespace stowage::scheduling {

using placement::Choice;
using placement::kNoNode;
using placement::NodeIndex;
using Share = ReplicaSpreading::Share;

// By each preference that reads one node.
bool NodeSearch::isLikedAsMuch(const placement::ScoreIndex& index, NodeIndex node,
                               NodeIndex as) const {
  return std::ranges::all_of(plugins_.preferences, [&](std::size_t score) {
    const std::int64_t here = index.raw(node)[score];
    const std::int64_t there = index.raw(as)[score];
    return plugins_.columns[score].normalise == placement::Normalise::kMaxReversed ? here <= there
                                                                                   : here >= there;
  });
}

// For a pod without rules between pods. The second best node mostly settles it, without a pass over
// all nodes.
Choice NodeSearch::selectAndSpread(const Attempt& attempt) {
  Choice choice = cached_results_.choose(attempt.shape);
  if (plugins_.spreading == nullptr || attempt.group != nullptr || choice.feasible < 2)
    return choice;
  const Share share = plugins_.spreading->shareOf(attempt.pod, choice.node);
  if (share == Share::kFair) return choice;
  const placement::ScoreIndex& index = cached_results_.index(attempt.shape);
  const Choice second = index.best(choice.node);
  if (!isLikedAsMuch(index, second.node, choice.node)) return decideAmongAll(attempt, {});
  if (plugins_.spreading->isAlternative(shapes_.at(attempt.shape), share, choice.node,
                                        second.node)) {
    crowded_ = std::exchange(choice.node, second.node);
    choice.score = second.score;
    return choice;
  }
  // Nodes in use that no other pods need come first: none of them has room.
  return share == Share::kMost ? choice : decideAmongAll(attempt, {});
}

void NodeSearch::spreadFromTotals(const Attempt& attempt, Choice& choice) {
  if (plugins_.spreading == nullptr || attempt.group != nullptr || totals_.size() < 2) return;
  const Share share = plugins_.spreading->shareOf(attempt.pod, choice.node);
  if (share == Share::kFair) return;
  const placement::ScoreIndex& index = cached_results_.index(attempt.shape);
  const Shape& shape = shapes_.at(attempt.shape);
  const auto chosen =
      static_cast<std::size_t>(std::ranges::find(candidates_, choice.node) - candidates_.begin());
  placement::FirstOfBest best;
  for (std::size_t i = 0; i < totals_.size(); ++i) {
    const placement::ScoredNode& other = totals_[i];
    if (i == chosen || !best.beatenBy(other.score, other.tie)) continue;
    const bool liked = (extra_.empty() || extra_[i] >= extra_[chosen]) &&
                       isLikedAsMuch(index, other.node, choice.node);
    if (liked && plugins_.spreading->isAlternative(shape, share, choice.node, other.node))
      best.offer(other);
  }
  if (best.selected().node == kNoNode) return;
  crowded_ = std::exchange(choice.node, best.selected().node);
  choice.score = best.selected().score;
}

}  // namespace stowage::scheduling
