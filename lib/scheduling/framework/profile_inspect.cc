// The side of ProfileRunner that tells everything about one pod (inspection.h).
#include <algorithm>
#include <bit>

#include "scheduling/framework/profile_runner.h"
#include "scheduling/report/inspection.h"

namespace stowage::scheduling {
namespace {

using placement::FilterResult;
using placement::Fit;
using placement::NodeIndex;

std::int64_t weightOf(const Profile& profile, std::string_view score) {
  for (const config::PluginUse& use : profile.at(ExtensionPoint::kScore)) {
    if (use.name == score) return use.weight;
  }
  return 0;
}

}  // namespace

bool ProfileRunner::inspectPreFilter(const Attempt& attempt, std::span<const NodeIndex> nodes,
                                     PodInspection& found) {
  const Shape& shape = shapes_.at(attempt.shape);
  NodeFinding finding;
  auto why = preFilter(attempt);
  if (!why && namesNodes(shape) && shape.required_nodes.conflicting()) {
    why = explain(attempt);
    finding.code = ReasonCode::kNodeAffinity;
  }
  if (!why) return false;
  finding.fit = why->unresolvable ? Fit::kUnresolvable : Fit::kUnschedulable;
  finding.plugin_id = static_cast<PluginId>(std::countr_zero(why->unschedulable_plugins));
  finding.plugin = knownPlugins()[*finding.plugin_id].name;
  finding.reasons = {why->reason};
  found.pre_filter = PodInspection::PreFilter{finding.plugin, why->unresolvable, why->reason};
  found.message = why->message;
  for (const NodeIndex node : nodes)
    found.pre_filter->nodes.emplace_back(finding).node = cache_.state().nodeName(node);
  addFacts(attempt, nodes, found.pre_filter->nodes);
  return true;
}

void ProfileRunner::addFacts(const Attempt& attempt, std::span<const NodeIndex> nodes,
                             std::vector<NodeFinding>& findings) {
  const Shape& shape = shapes_.at(attempt.shape);
  std::vector<DescribedNode> rejected;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (findings[i].fit == Fit::kFits) continue;
    rejected.push_back({nodes[i], &findings[i].facts});
    const NodeView view = cache_.view(cache_.nodeAt(nodes[i]));
    for (std::size_t rule = 0; rule < filters_.size(); ++rule) {
      if ((shape.active_filters >> rule & 1) != 0)
        filters_[rule].plugin->describe(shape, view, findings[i].facts);
    }
  }
  if (!rejected.empty()) peers_.describe(attempt, shape, rejected);
}

PodInspection ProfileRunner::inspectNode(const Attempt& attempt,
                                         std::span<const NodeFilterResult> blocked,
                                         NodeIndex node) {
  PodInspection found;
  const std::span<const NodeIndex> nodes(&node, node == placement::kNoNode ? 0 : 1);
  if (inspectPreFilter(attempt, nodes, found)) return found;
  decidedBeforehand();
  if (nodes.empty()) return found;
  const NodeFilterResult* kept = findNode(blocked, node);
  found.nodes.push_back(findingOf(shapes_.at(attempt.shape), node,
                                  kept != nullptr ? kept->result : checkNow(attempt, node)));
  addFacts(attempt, nodes, found.nodes);
  return found;
}

PodInspection ProfileRunner::inspect(const Attempt& attempt,
                                     std::span<const NodeFilterResult> blocked) {
  PodInspection found;
  std::vector<NodeIndex> nodes;
  for (NodeIndex node = 0; node < cache_.state().slots(); ++node) {
    if (cache_.state().present(node)) nodes.push_back(node);
  }
  if (inspectPreFilter(attempt, nodes, found)) return found;
  const Shape& shape = shapes_.at(attempt.shape);
  const placement::Choice choice = bestNode(attempt, blocked);
  if (choice.node == placement::kNoNode) {
    found.message = explain(attempt, blocked).message;
  } else {
    found.chosen = cache_.state().nodeName(choice.node);
  }
  if (crowded_ != placement::kNoNode) {
    found.selection = "Packing: " + cache_.state().nodeName(crowded_).str() +
                      " scores best, but has more than half of the replicas (spreadReplicas)";
  }
  std::vector<NodeIndex> feasible;
  peers_.prepare(attempt, shape);
  const auto results = cached_results_->verdicts(attempt.shape);
  for (const NodeIndex node : nodes) {
    const NodeFilterResult* kept = findNode(blocked, node);
    const FilterResult result =
        kept != nullptr ? kept->result : peers_.combined(results[node], node, evaluations_.filters);
    if (result.fit == Fit::kFits) feasible.push_back(node);
    found.nodes.push_back(findingOf(shape, node, result));
  }
  found.scores = localScores(attempt.shape, feasible);
  for (std::size_t i = 0; i < found.scores.size() && choice.node != placement::kNoNode; ++i)
    found.scores[i].terms = scores_[i]->describe(shape, cache_.view(cache_.nodeAt(choice.node)));
  peers_.inspectScores(feasible, found.scores);
  inspectSelection(attempt, blocked, feasible, found);
  addFacts(attempt, nodes, found.nodes);
  return found;
}

NodeFinding ProfileRunner::findingOf(const Shape& shape, NodeIndex node,
                                     const FilterResult& result) {
  NodeFinding finding;
  finding.node = cache_.state().nodeName(node);
  finding.fit = result.fit;
  if (result.fit == Fit::kFits) return finding;
  if (result.rule == kNotNamedRule) {
    finding.code = ReasonCode::kNotNamed;
  } else {
    const LocalFilter& filter = filters_[result.rule];
    finding.plugin = filter_names_[result.rule];
    finding.plugin_id = filter.id;
    finding.code = filter.plugin != nullptr ? filter.plugin->reasonCode(result)
                                            : peers_.filterOf(result.rule)->reasonCode(result);
  }
  ReasonCounts reasons;
  countReasons(shape, node, result, 1, reasons);
  for (const auto& [reason, count] : reasons) finding.reasons.push_back(reason);
  return finding;
}

std::vector<ScoreFinding> ProfileRunner::localScores(ShapeId id,
                                                     const std::vector<NodeIndex>& feasible) {
  std::vector<ScoreFinding> findings;
  if (feasible.empty()) return findings;
  for (std::size_t i = 0; i < scores_.size(); ++i) {
    findings.push_back({score_names_[i], weightOf(profile_, score_names_[i]), {}, {}});
  }
  std::vector<std::int64_t> raw(scores_.size());
  for (const NodeIndex node : feasible) {
    score(id, node, raw);
    for (std::size_t i = 0; i < raw.size(); ++i) findings[i].raw.push_back(raw[i]);
  }
  for (std::size_t i = 0; i < findings.size(); ++i) {
    const auto [low, high] = std::minmax_element(findings[i].raw.begin(), findings[i].raw.end());
    for (const std::int64_t value : findings[i].raw) {
      findings[i].normalised.push_back(placement::normalised(normalise_[i], value, *low, *high));
    }
  }
  return findings;
}

}  // namespace stowage::scheduling
