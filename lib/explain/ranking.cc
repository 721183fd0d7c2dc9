#include "explain/ranking.h"

#include <fmt/format.h>

#include <algorithm>

namespace stowage::explain {

void rankNodes(const scheduling::PodInspection& found, const Symbol& own_node, Explanation& out) {
  constexpr std::size_t kMaxRankedNodes = 5;
  for (const auto& score : found.scores) {
    out.scores.push_back({score.plugin, score.weight});
    if (score.terms.empty()) continue;
    out.notes.push_back(fmt::format("The cost of {} for {} (lower is better): {}",
                                    found.chosen.view(), score.plugin, score.terms));
  }
  std::size_t feasible = 0;  // The index into the scores, which exist only for feasible nodes.
  for (const auto& node : found.nodes) {
    if (node.fit != placement::Fit::kFits) continue;
    ScoredNode& scored = out.ranking.emplace_back();
    scored.node = node.node;
    for (const auto& score : found.scores) {
      scored.points.push_back(score.normalised.at(feasible) * score.weight);
      scored.total += scored.points.back();
    }
    ++feasible;
  }
  // Among nodes with equal scores, the one that the scheduler chose comes first.
  std::stable_sort(out.ranking.begin(), out.ranking.end(),
                   [&](const ScoredNode& a, const ScoredNode& b) {
                     return std::pair(-a.total, !(a.node == found.chosen)) <
                            std::pair(-b.total, !(b.node == found.chosen));
                   });
  if (out.ranking.size() <= kMaxRankedNodes) return;
  const auto rest = out.ranking.begin() + kMaxRankedNodes;
  const auto own = std::find_if(rest, out.ranking.end(),
                                [&](const ScoredNode& each) { return each.node == own_node; });
  if (own != out.ranking.end()) std::iter_swap(rest - 1, own);
  out.ranking.resize(kMaxRankedNodes);
}

std::string mainDifference(const Explanation& explanation, const ScoredNode& better,
                           const ScoredNode& other) {
  std::size_t leading_plugin = 0;
  std::int64_t points = 0;
  for (std::size_t i = 0; i < explanation.scores.size(); ++i) {
    const std::int64_t ahead = better.points.at(i) - other.points.at(i);
    if (ahead <= points) continue;
    points = ahead;
    leading_plugin = i;
  }
  if (points == 0) return {};
  return fmt::format("{} (+{})", explanation.scores.at(leading_plugin).plugin, points);
}

}  // namespace stowage::explain
