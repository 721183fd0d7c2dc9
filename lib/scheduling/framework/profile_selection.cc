// The side of ProfileRunner that selects one of the scored nodes.
#include <algorithm>

#include "placement/score_index.h"
#include "placement/selection/first.h"
#include "scheduling/framework/profile_runner.h"
#include "scheduling/report/inspection.h"

namespace stowage::scheduling {

using placement::Candidates;
using placement::Choice;
using placement::NodeIndex;
using placement::ScoredNode;

std::string ProfileRunner::addSelection(const Handle& handle) {
  for (const config::PluginUse& use : profile_.at(ExtensionPoint::kScore)) {
    const auto id = findPlugin(use.name);
    if (!id || knownPlugins()[*id].selection == nullptr) continue;
    selection_ = knownPlugins()[*id].selection(handle);
    reads_images_ |= selection_->readsImages();
    return use.name;
  }
  return {};
}

// Leaves the nodes that suit the pod best in candidates_, if a plugin selects one of them.
Choice ProfileRunner::selectFromTotals(const Attempt& attempt, std::size_t feasible) {
  const ScoredNode first = placement::selectFirst(totals_);
  Choice choice{.node = first.node, .score = first.score, .feasible = feasible, .evaluated = 0};
  if (selection_ == nullptr) {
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
Choice ProfileRunner::selectFromIndex(const Attempt& attempt) {
  const placement::ScoreIndex& index = cached_results_->index(attempt.shape);
  if (index.distinguishes()) return decideAmongAll(attempt, {});
  return selectByPlugin(attempt, Candidates(index));
}

Choice ProfileRunner::selectByPlugin(const Attempt& attempt, const Candidates& nodes) {
  Choice choice;
  choice.feasible = nodes.size();
  if (nodes.size() == 0) return choice;
  const std::size_t position = score_names_.size() - 1;
  Selection selection;
  watch_.score(position, [&] {
    selection = selection_->select(attempt.pod, shapes_.at(attempt.shape), nodes);
  });
  evaluations_.scores[position] += selection.evaluated;
  choice.node = selection.node;
  return choice;
}

// The raw value of a node is its place in the ranking, from 1; 0: it could not be selected.
void ProfileRunner::inspectSelection(const Attempt& attempt,
                                     std::span<const NodeFilterResult> blocked,
                                     std::span<const NodeIndex> feasible, PodInspection& found) {
  if (selection_ == nullptr || feasible.empty()) return;
  decideAmongAll(attempt, blocked);
  const SelectionReason why =
      selection_->explain(attempt.pod, shapes_.at(attempt.shape), Candidates(candidates_));
  found.selection = score_names_.back() + ": " + why.text;
  ScoreFinding& finding = found.scores.emplace_back();
  finding.plugin = score_names_.back();
  finding.raw.resize(feasible.size(), 0);
  finding.normalised.resize(feasible.size(), 0);
  for (std::size_t place = 0; place < why.ranking.size(); ++place) {
    const auto at = std::lower_bound(feasible.begin(), feasible.end(), why.ranking[place]);
    const auto position = static_cast<std::size_t>(at - feasible.begin());
    finding.raw[position] = static_cast<std::int64_t>(place) + 1;
    if (place == 0) finding.normalised[position] = 100;
  }
}

}  // namespace stowage::scheduling
