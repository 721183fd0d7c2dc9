// The part of NodeSearch that adds Packing's term for the node time of a job. The term depends on
// the job and changes with time, so it cannot be cached like a score. It is computed only for the
// few best nodes among those with the highest sum of scores, which keeps the pod's preferences.
#include <algorithm>

#include "placement/packing/packing_terms.h"
#include "placement/score_index.h"
#include "scheduling/cache/pod_marks.h"
#include "scheduling/framework/node_search.h"
#include "scheduling/outcomes/node_outlook.h"

namespace stowage::scheduling {

using placement::ScoredNode;

bool NodeSearch::packsByDuration(const Attempt& attempt) const {
  return attempt.pod.spec.runs_to_completion && attempt.outlook != nullptr &&
         plugins_.packs_by_duration && attempt.gang == nullptr &&
         !shapes_.at(attempt.shape).spec.followed && !isGangMember(attempt.pod);
}

// Returns the nodes that the term applies to, with changed tie values. The first keeps its value,
// so that no other node can overtake them all.
std::span<ScoredNode> NodeSearch::addNodeTime(const Attempt& attempt, std::span<ScoredNode> best) {
  NodeOutlook& outlook = *attempt.outlook;
  // Nodes that break a strict rule are ranked by that rule alone.
  if (best.size() < 2 || best.front().tie <= -placement::kLeastCostOfStrictRule) return {};
  const base::WallTime now = outlook.now();
  // A node that fits the pod worse than an empty one stays behind it.
  const auto is_empty = [&](const ScoredNode& each) { return !outlook.of(each.node, now); };
  best = {best.begin(), std::ranges::find_if(best, is_empty)};
  if (best.size() < 2) return {};
  const JobDurations& durations = outlook.durations();
  const placement::NodeTimeCost cost(durations.of(kindsOf(attempt.pod)), durations.ofAllJobs());
  best_fit_ = best.front().node;
  const std::int64_t of_first = cost.on(*outlook.of(best_fit_, now));
  for (ScoredNode& each : best.subspan(1))
    each.tie -= cost.on(*outlook.of(each.node, now)) - of_first;
  return best;
}

void NodeSearch::chooseByNodeTime(const Attempt& attempt, placement::Choice& choice) {
  if (attempt.outlook->durations().empty()) return;
  placement::BestFew best = cached_results_.index(attempt.shape).bestFew(choice.score);
  const std::span<ScoredNode> nodes = addNodeTime(attempt, best.nodes());
  const auto order = [](const ScoredNode& each) { return std::pair(-each.tie, each.node); };
  if (!nodes.empty()) choice.node = std::ranges::min(nodes, {}, order).node;
}

void NodeSearch::addNodeTimeToTotals(const Attempt& attempt) {
  if (attempt.outlook->durations().empty() || totals_.empty()) return;
  const std::int64_t highest = std::ranges::max(totals_, {}, &ScoredNode::score).score;
  placement::BestFew best;
  for (const ScoredNode& each : totals_) {
    if (each.score == highest) best.offer(each);
  }
  for (const ScoredNode& each : addNodeTime(attempt, best.nodes()))
    *std::ranges::lower_bound(totals_, each.node, {}, &ScoredNode::node) = each;
}

}  // namespace stowage::scheduling
