#include "explain/ranking.h"

#include <fmt/format.h>

#include <algorithm>

namespace stowage::explain {

void rankNodes(const scheduling::PodInspection& found, const Symbol& also, Explanation& out) {
  constexpr std::size_t kShown = 5;
  for (const auto& score : found.scores) {
    out.scores.push_back({score.plugin, score.weight});
    if (score.terms.empty()) continue;
    out.notes.push_back(fmt::format("The cost of {} for {} (lower is better): {}",
                                    found.chosen.view(), score.plugin, score.terms));
  }
  std::size_t feasible = 0;  // scores are in the order of the feasible nodes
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
  // The scheduler's choice comes first of equals.
  std::stable_sort(out.ranking.begin(), out.ranking.end(),
                   [&](const ScoredNode& a, const ScoredNode& b) {
                     return std::pair(-a.total, !(a.node == found.chosen)) <
                            std::pair(-b.total, !(b.node == found.chosen));
                   });
  if (out.ranking.size() <= kShown) return;
  const auto rest = out.ranking.begin() + kShown;
  const auto own = std::find_if(rest, out.ranking.end(),
                                [&](const ScoredNode& each) { return each.node == also; });
  if (own != out.ranking.end()) std::iter_swap(rest - 1, own);
  out.ranking.resize(kShown);
}

std::string mainDifference(const Explanation& explanation, const ScoredNode& better,
                           const ScoredNode& other) {
  std::size_t most = 0;
  std::int64_t points = 0;
  for (std::size_t i = 0; i < explanation.scores.size(); ++i) {
    const std::int64_t ahead = better.points.at(i) - other.points.at(i);
    if (ahead <= points) continue;
    points = ahead;
    most = i;
  }
  if (points == 0) return {};
  return fmt::format("{} (+{})", explanation.scores.at(most).plugin, points);
}

}  // namespace stowage::explain
