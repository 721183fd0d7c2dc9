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
using placement::SpreadGoal;
using Share = ReplicaSpreading::Share;

namespace {

constexpr std::uint64_t kWorstRank = ~std::uint64_t{0};

SpreadGoal goalFor(Share share) {
  return share == Share::kMost ? SpreadGoal::kFewerOnNode : SpreadGoal::kSecondNode;
}

bool isOfQuorum(Share share) { return share > Share::kMost && share < Share::kAll; }

std::uint64_t rankByZone(const ReplicaSpreading& spreading, NodeIndex node) {
  return spreading.zoneHasAll(node) ? 1 : 0;
}

// Without such preferences, the inter-pod scores come only from the rules of other pods.
bool hasOwnPeerPreferences(const Attempt& attempt) {
  const kubeapi::PodSpec& spec = attempt.pod.spec;
  return attempt.extender_results != nullptr || !spec.affinity.pod_affinity.preferred.empty() ||
         !spec.affinity.pod_anti_affinity.preferred.empty() ||
         !std::ranges::all_of(spec.spread, &kubeapi::TopologySpreadConstraint::do_not_schedule);
}

}  // namespace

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
  if (packsByDuration(attempt)) chooseByNodeTime(attempt, choice);
  if (plugins_.spreading->roomTakenOn(shapes_.at(attempt.shape), choice.node).of_all > 0)
    return decideAmongAll(attempt, {});
  plugins_.spreading->setPod(attempt.pod);
  const auto after_other_rules = [&] {
    const bool is_exposed = plugins_.spreading->exposureOn(choice.node) > 0;
    if (is_exposed) {
      keepNodesInUse(attempt);
      reduceExposure(attempt, choice);
    }
    if (!(is_exposed && missesSecondZone(attempt, choice)) &&
        !plugins_.spreading->hasEvictedPod(choice.node) &&
        !plugins_.spreading->mayBreakTie(attempt.pod, choice.node) &&
        plugins_.spreading->localVolumesBeside(shapes_.at(attempt.shape), choice.node) == 0)
      return choice;
    crowded_ = exposed_ = kNoNode;
    return decideAmongAll(attempt, {});
  };
  const Share share = plugins_.spreading->shareOf(choice.node);
  if (share == Share::kFair) return after_other_rules();
  const placement::ScoreIndex& index = cached_results_.index(attempt.shape);
  const Choice second = index.best(choice.node);
  if (!isLikedAsMuch(index, second.node, choice.node) ||
      plugins_.spreading->shareOf(second.node) != Share::kFair)
    return decideAmongAll(attempt, {});
  if (plugins_.spreading->isAlternative(shapes_.at(attempt.shape), goalFor(share), choice.node,
                                        second.node)) {
    (isOfQuorum(share) ? exposed_ : crowded_) = std::exchange(choice.node, second.node);
    choice.score = second.score;
    return after_other_rules();
  }
  // Nodes that are in use and that no other pods need score highest. The second best is not such a
  // node, so none of them fits the pod. kMost does not justify searching the remaining nodes.
  return share == Share::kMost ? after_other_rules() : decideAmongAll(attempt, {});
}

std::size_t NodeSearch::positionOf(NodeIndex candidate) const {
  return static_cast<std::size_t>(std::ranges::find(candidates_, candidate) - candidates_.begin());
}

// Replaces `choice` with an alternative node of lower `rank`, if there is one. The lowest rank
// wins, and then the best score. Returns the replaced node, or kNoNode.
template <typename Rank>
NodeIndex NodeSearch::passOver(const Attempt& attempt, SpreadGoal goal, Choice& choice,
                               const Rank& rank) {
  const placement::ScoreIndex& index = cached_results_.index(attempt.shape);
  const Shape& shape = shapes_.at(attempt.shape);
  const std::size_t chosen = positionOf(choice.node);
  // Pods that follow a workload must not draw all of its replicas to one node or zone.
  const bool ignores_peers =
      extra_.empty() || (goal >= SpreadGoal::kSecondZone && !hasOwnPeerPreferences(attempt));
  placement::FirstOfBest best;
  std::uint64_t lowest = rank(choice.node) - 1;
  for (std::size_t i = 0; i < totals_.size(); ++i) {
    const placement::ScoredNode& other = totals_[i];
    const std::uint64_t own = rank(other.node);
    if (own > lowest || (own == lowest && !best.beatenBy(other.score, other.tie))) continue;
    const bool liked = (ignores_peers || extra_[i] >= extra_[chosen]) &&
                       isLikedAsMuch(index, other.node, choice.node);
    if (!liked || !plugins_.spreading->isAlternative(shape, goal, choice.node, other.node))
      continue;
    if (std::exchange(lowest, own) != own) best = {};
    best.offer(other);
  }
  if (best.selected().node == kNoNode) return kNoNode;
  choice.score = best.selected().score;
  return std::exchange(choice.node, best.selected().node);
}

// Preferences outweigh Packing's score, but must not cost a node-bound pod its room. The room to
// grow still gives way to a pod that asks to be spread, if its preferred node is safer for its
// replicas.
void NodeSearch::leaveRoom(const Attempt& attempt, Choice& choice) {
  ReplicaSpreading& spreading = *plugins_.spreading;
  const Shape& shape = shapes_.at(attempt.shape);
  const placement::RoomTaken taken = spreading.roomTakenOn(shape, choice.node);
  if (taken.of_all == 0) return;
  const auto is_better = [&](NodeIndex node) {
    const placement::RoomTaken there = spreading.roomTakenOn(shape, node);
    if (taken.of_return > 0) return there.of_return == 0;
    return there.of_all == 0 && (!hasOwnPeerPreferences(attempt) ||
                                 (spreading.shareOf(node) <= spreading.shareOf(choice.node) &&
                                  spreading.exposureOn(node) <= spreading.exposureOn(choice.node)));
  };
  // `tie` is Packing's own score, which also knows the rules that are stricter than this one.
  const std::int64_t packing = totals_[positionOf(choice.node)].tie;
  placement::FirstOfBest best;
  for (const placement::ScoredNode& other : totals_) {
    if (other.tie > packing && is_better(other.node)) best.offer(other);
  }
  if (best.selected().node == kNoNode) return;
  choice.score = best.selected().score;
  needed_ = std::exchange(choice.node, best.selected().node);
  if (taken.of_return > 0) leaveRoom(attempt, choice);
}

// Limits the candidates to the nodes in use. In a packed cluster, few of them are feasible.
void NodeSearch::keepNodesInUse(const Attempt& attempt) {
  const placement::ScoreIndex& index = cached_results_.index(attempt.shape);
  candidates_.clear();
  for (const NodeIndex node : plugins_.spreading->nodesInUse()) {
    if (index.feasible(node)) candidates_.push_back(node);
  }
  extra_.clear();
  index.totalsOfSome(candidates_, totals_);
}

void NodeSearch::reduceExposure(const Attempt& attempt, Choice& choice) {
  const ReplicaSpreading& spreading = *plugins_.spreading;
  const Share share = spreading.shareOf(choice.node);
  const NodeIndex passed =
      passOver(attempt, SpreadGoal::kBetterNodeInUse, choice, [&](NodeIndex node) {
        return spreading.shareOf(node) <= share ? spreading.exposureOn(node) : kWorstRank;
      });
  if (exposed_ == kNoNode) exposed_ = passed;
}

// Returns whether the workload stays in one zone, although a node in use in another one has room.
// That happens if other pods are expected to need that node.
bool NodeSearch::missesSecondZone(const Attempt& attempt, Choice choice) {
  const ReplicaSpreading& spreading = *plugins_.spreading;
  if (!spreading.zoneHasAll(choice.node)) return false;
  return passOver(attempt, SpreadGoal::kSecondZone, choice, [&](NodeIndex node) {
           return std::ranges::binary_search(spreading.nodesInUse(), node)
                      ? rankByZone(spreading, node)
                      : 1;
         }) != kNoNode;
}

// Avoids a node that may be being drained. But an eviction may also just restart a pod, as a
// vertical autoscaler does. So the alternative must be fuller, which keeps no node in use for
// longer, and must spread the replicas at least as well.
void NodeSearch::avoidEvictingNode(const Attempt& attempt, Choice& choice) {
  ReplicaSpreading& spreading = *plugins_.spreading;
  const NodeIndex first = choice.node;
  const Share share = spreading.shareOf(choice.node);
  const bool is_exposed = spreading.exposureOn(choice.node) > 0;
  evicting_ = passOver(attempt, SpreadGoal::kBetterNodeInUse, choice, [&](NodeIndex node) {
    const bool is_better =
        !spreading.hasEvictedPod(node) && spreading.isFullerAndAlike(node, first) &&
        spreading.shareOf(node) <= share && (is_exposed || spreading.exposureOn(node) == 0);
    return is_better ? 0 : std::uint64_t{1};
  });
}

// Data on separate disks is not lost together. The alternative must already be in use, and must
// spread the replicas at least as well.
void NodeSearch::separateLocalVolumes(const Attempt& attempt, Choice& choice) {
  ReplicaSpreading& spreading = *plugins_.spreading;
  const Shape& shape = shapes_.at(attempt.shape);
  if (spreading.localVolumesBeside(shape, choice.node) == 0) return;
  const Share share = spreading.shareOf(choice.node);
  const std::uint64_t exposure = spreading.exposureOn(choice.node);
  with_volumes_ = passOver(attempt, SpreadGoal::kBetterNodeInUse, choice, [&](NodeIndex node) {
    const bool is_as_safe =
        spreading.shareOf(node) <= share && spreading.exposureOn(node) <= exposure;
    return is_as_safe ? spreading.localVolumesBeside(shape, node) : kWorstRank;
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
  spreading.setPod(attempt.pod);
  leaveRoom(attempt, choice);
  if (!extra_.empty() && spreadsWholeGroup(attempt.pod)) {
    // The spread constraint of a whole StatefulGroup must be weaker than the rules of each shard,
    // so Packing would outweigh it. Take the node that best meets the preferences between pods,
    // even if it is empty.
    const std::int64_t best = std::ranges::max(extra_);
    std::vector<std::uint64_t> shortfall(std::ranges::max(candidates_) + 1);
    for (std::size_t i = 0; i < candidates_.size(); ++i)
      shortfall[candidates_[i]] = static_cast<std::uint64_t>(best - extra_[i]);
    if (shortfall[choice.node] > 0)
      crowded_ = passOver(attempt, SpreadGoal::kSecondNode, choice,
                          [&](NodeIndex node) { return shortfall[node]; });
  } else if (const Share share = spreading.shareOf(choice.node); share != Share::kFair) {
    (isOfQuorum(share) ? exposed_ : crowded_) = passOver(
        attempt, goalFor(share), choice,
        [&](NodeIndex node) { return static_cast<std::uint64_t>(spreading.shareOf(node)); });
  }
  if (spreading.exposureOn(choice.node) > 0) reduceExposure(attempt, choice);
  // The workload still gets its second zone, on an empty node if that costs less.
  if (missesSecondZone(attempt, choice))
    exposed_ = passOver(attempt, SpreadGoal::kSecondZone, choice,
                        [&](NodeIndex node) { return rankByZone(spreading, node); });
  if (spreading.hasEvictedPod(choice.node)) avoidEvictingNode(attempt, choice);
  if (spreading.mayBreakTie(attempt.pod, choice.node)) breakTie(attempt, choice);
  separateLocalVolumes(attempt, choice);
}

}  // namespace stowage::scheduling
