// The part of NodeSearch that applies the rules of ReplicaSpreading to the node that scores best.
// The members of a gang fail together wherever they are, so the rules do not apply to them.
#include <algorithm>
#include <utility>
#include <vector>

#include "placement/score_index.h"
#include "placement/selection/first.h"
#include "scheduling/framework/group_spreading.h"
#include "scheduling/framework/node_search.h"

namespace stowage::scheduling {

using placement::Choice;
using placement::kNoNode;
using placement::NodeIndex;
using Share = ReplicaSpreading::Share;

// Returns whether `node` is at least as good as the node `as` in every node-local preference score.
bool NodeSearch::isLikedAsMuch(const placement::ScoreIndex& index, NodeIndex node,
                               NodeIndex as) const {
  return std::ranges::all_of(plugins_.preferences, [&](std::size_t score) {
    const std::int64_t here = index.raw(node)[score];
    const std::int64_t there = index.raw(as)[score];
    return plugins_.columns[score].normalise == placement::Normalise::kMaxReversed ? here <= there
                                                                                   : here >= there;
  });
}

// Selects the node for a pod without inter-pod rules. If the best node has too many replicas, the
// second best usually suffices, which saves a pass over all nodes.
Choice NodeSearch::selectAndSpread(const Attempt& attempt) {
  Choice choice = cached_results_.choose(attempt.shape);
  if (plugins_.spreading == nullptr || attempt.gang != nullptr || choice.feasible < 2)
    return choice;
  const auto after_other_rules = [&] {
    if (!plugins_.spreading->isExposedOn(attempt.pod, choice.node) &&
        !plugins_.spreading->hasEvictedPod(choice.node) &&
        !plugins_.spreading->mayBreakTie(attempt.pod, choice.node))
      return choice;
    crowded_ = kNoNode;
    return decideAmongAll(attempt, {});
  };
  const Share share = plugins_.spreading->shareOf(attempt.pod, choice.node);
  if (share == Share::kFair) return after_other_rules();
  const placement::ScoreIndex& index = cached_results_.index(attempt.shape);
  const Choice second = index.best(choice.node);
  if (!isLikedAsMuch(index, second.node, choice.node)) return decideAmongAll(attempt, {});
  if (plugins_.spreading->isAlternative(shapes_.at(attempt.shape), share, choice.node,
                                        second.node)) {
    crowded_ = std::exchange(choice.node, second.node);
    choice.score = second.score;
    return after_other_rules();
  }
  // Nodes that are in use and that no other pods need score highest. The second best is not such a
  // node, so none of them fits the pod. Only kAll justifies searching the remaining nodes.
  return share == Share::kMost ? after_other_rules() : decideAmongAll(attempt, {});
}

std::size_t NodeSearch::positionOf(NodeIndex candidate) const {
  return static_cast<std::size_t>(std::ranges::find(candidates_, candidate) - candidates_.begin());
}

// Replaces `choice` with an alternative node of lower `rank`, if there is one. The lowest rank
// wins, and then the best score. Returns the replaced node, or kNoNode.
template <typename Rank>
NodeIndex NodeSearch::passOver(const Attempt& attempt, Share share, Choice& choice,
                               const Rank& rank) {
  const placement::ScoreIndex& index = cached_results_.index(attempt.shape);
  const Shape& shape = shapes_.at(attempt.shape);
  const std::size_t chosen = positionOf(choice.node);
  placement::FirstOfBest best;
  std::uint64_t lowest = rank(choice.node) - 1;
  for (std::size_t i = 0; i < totals_.size(); ++i) {
    const placement::ScoredNode& other = totals_[i];
    const std::uint64_t own = rank(other.node);
    if (own > lowest || (own == lowest && !best.beatenBy(other.score, other.tie))) continue;
    const bool liked = (extra_.empty() || extra_[i] >= extra_[chosen]) &&
                       isLikedAsMuch(index, other.node, choice.node);
    if (!liked || !plugins_.spreading->isAlternative(shape, share, choice.node, other.node))
      continue;
    if (std::exchange(lowest, own) != own) best = {};
    best.offer(other);
  }
  if (best.selected().node == kNoNode) return kNoNode;
  choice.score = best.selected().score;
  return std::exchange(choice.node, best.selected().node);
}

// Avoids a node that may be being drained. But an eviction may also just restart a pod, as a
// vertical autoscaler does. So the alternative must be fuller, which keeps no node in use for
// longer, and must spread the replicas at least as well.
void NodeSearch::avoidEvictingNode(const Attempt& attempt, Choice& choice) {
  ReplicaSpreading& spreading = *plugins_.spreading;
  const NodeIndex first = choice.node;
  const Share share = spreading.shareOf(attempt.pod, choice.node);
  const bool is_exposed = spreading.isExposedOn(attempt.pod, choice.node);
  evicting_ = passOver(attempt, Share::kFair, choice, [&](NodeIndex node) {
    const bool is_better = !spreading.hasEvictedPod(node) &&
                           spreading.isFullerAndAlike(node, first) &&
                           spreading.shareOf(attempt.pod, node) <= share &&
                           (is_exposed || !spreading.isExposedOn(attempt.pod, node));
    return is_better ? 0 : std::uint64_t{1};
  });
}

void NodeSearch::breakTie(const Attempt& attempt, Choice& choice) {
  const placement::ScoredNode best = totals_[positionOf(choice.node)];
  std::vector<placement::ScoredNode> equals;
  for (const placement::ScoredNode& other : totals_) {
    if (other.score == best.score) equals.push_back(other);
  }
  choice.node = plugins_.spreading->breakTie(attempt.pod, best, equals,
                                             cached_results_.verdicts(attempt.shape));
}

void NodeSearch::spreadFromTotals(const Attempt& attempt, Choice& choice) {
  if (plugins_.spreading == nullptr || attempt.gang != nullptr || totals_.size() < 2) return;
  ReplicaSpreading& spreading = *plugins_.spreading;
  if (!extra_.empty() && spreadsWholeGroup(attempt.pod)) {
    // The spread constraint of a whole StatefulGroup must be weaker than the rules of each shard,
    // so Packing would outweigh it. Take the node that best meets the preferences between pods,
    // even if it is empty.
    const std::int64_t best = std::ranges::max(extra_);
    std::vector<std::uint64_t> shortfall(std::ranges::max(candidates_) + 1);
    for (std::size_t i = 0; i < candidates_.size(); ++i)
      shortfall[candidates_[i]] = static_cast<std::uint64_t>(best - extra_[i]);
    if (shortfall[choice.node] > 0)
      crowded_ =
          passOver(attempt, Share::kAll, choice, [&](NodeIndex node) { return shortfall[node]; });
  } else if (const Share share = spreading.shareOf(attempt.pod, choice.node);
             share != Share::kFair) {
    crowded_ = passOver(attempt, share, choice, [first = choice.node](NodeIndex node) {
      return node == first ? std::uint64_t{1} : 0;
    });
  }
  if (spreading.isExposedOn(attempt.pod, choice.node)) {
    exposed_ = passOver(attempt, Share::kFair, choice,
                        [&](NodeIndex node) { return spreading.exposureOn(node); });
  }
  if (spreading.hasEvictedPod(choice.node)) avoidEvictingNode(attempt, choice);
  if (spreading.mayBreakTie(attempt.pod, choice.node)) breakTie(attempt, choice);
}

}  // namespace stowage::scheduling
