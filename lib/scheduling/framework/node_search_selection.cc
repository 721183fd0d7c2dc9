// The part of NodeSearch that selects one of the scored nodes.
#include <algorithm>

#include "placement/score_index.h"
#include "placement/selection/first.h"
#include "scheduling/framework/node_search.h"

namespace stowage::scheduling {

using placement::Candidates;
using placement::Choice;
using placement::NodeIndex;
using placement::ScoredNode;

// If the profile has a SelectionPlugin, candidates_ is left with the nodes of the highest score.
Choice NodeSearch::selectFromTotals(const Attempt& attempt, std::size_t feasible) {
  const ScoredNode first = placement::selectFirst(totals_);
  Choice choice{.node = first.node, .score = first.score, .feasible = feasible, .evaluated = 0};
  if (plugins_.selection == nullptr) {
    spreadFromTotals(attempt, choice);
    return choice;
  }
  candidates_.clear();
  for (const ScoredNode& node : totals_) {
    if (node.score == first.score) candidates_.push_back(node.node);
  }
  choice.node = selectByPlugin(attempt, Candidates(candidates_)).node;
  return choice;
}

// If the pod has no preference between the feasible nodes, no list of them is needed.
Choice NodeSearch::selectFromIndex(const Attempt& attempt) {
  const placement::ScoreIndex& index = cached_results_.index(attempt.shape);
  if (index.distinguishes()) return decideAmongAll(attempt, {});
  return selectByPlugin(attempt, Candidates(index));
}

Choice NodeSearch::selectByPlugin(const Attempt& attempt, const Candidates& nodes) {
  Choice choice;
  choice.feasible = nodes.size();
  if (nodes.size() == 0) return choice;
  const std::size_t position = plugins_.score_names.size() - 1;
  Selection selection;
  timer_.score(position, [&] {
    selection = plugins_.selection->select(attempt.pod, shapes_.at(attempt.shape), nodes);
  });
  evaluations_.scores[position] += selection.evaluated;
  choice.node = selection.node;
  return choice;
}

std::span<const NodeIndex> NodeSearch::selectableNodes(const Attempt& attempt,
                                                       std::span<const NodeFilterResult> blocked) {
  decideAmongAll(attempt, blocked);
  return candidates_;
}

}  // namespace stowage::scheduling
