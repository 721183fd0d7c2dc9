// The part of NodeSearch that compares two nodes by a pod's preferences, for a move.
#include <algorithm>
#include <array>

#include "scheduling/framework/node_search.h"

namespace stowage::scheduling {

using placement::Fit;
using placement::NodeIndex;

// Returns whether a move from `other` to `node` respects the soft constraint. It does if the new
// domain has no more pods than the old one, or if no domain exceeds maxSkew afterwards.
bool NodeSearch::spreadsAsWell(const Attempt& attempt,
                               const kubeapi::TopologySpreadConstraint& soft, NodeIndex node,
                               NodeIndex other) {
  constexpr std::string_view kPlugin = "PodTopologySpread";
  kubeapi::Pod pod;
  pod.meta = attempt.pod.meta;
  kubeapi::TopologySpreadConstraint& rule = pod.spec.spread.emplace_back(soft);
  const Attempt with_one{pod, attempt.shape};
  const Shape& shape = shapes_.at(attempt.shape);
  plugins_.inter_pod.prepare(with_one, shape);
  std::vector<ScoreFinding> findings;
  plugins_.inter_pod.inspectScores(std::array{node, other}, findings);
  const auto score = std::ranges::find(findings, kPlugin, &ScoreFinding::plugin);
  if (score == findings.end()) return true;
  // A node without the topology key has a raw and a normalised score of 0.
  if (score->normalised[0] >= score->normalised[1] &&
      (score->raw[0] <= score->raw[1] || score->normalised[1] == 0))
    return true;

  const auto fit_on = [&](NodeIndex each) {
    const placement::FilterResult result =
        plugins_.inter_pod.combined({}, each, evaluations_.filters);
    const bool rejects = result.fit != Fit::kFits && plugins_.filter_names[result.rule] == kPlugin;
    return rejects ? result.fit : Fit::kFits;
  };
  rule.do_not_schedule = true;
  plugins_.inter_pod.prepareFilters(with_one, shape);
  if (fit_on(node) != Fit::kFits) return false;
  // The pod has left a domain, which may raise the skew of all others, so check every node. Allow
  // one more than maxSkew, because the filter counts the pod on the node that it checks.
  rule.max_skew = std::min(rule.max_skew, INT32_MAX - 1) + 1;
  plugins_.inter_pod.prepareFilters(with_one, shape);
  for (NodeIndex each = 0; each < cache_.state().slots(); ++each) {
    if (cache_.state().present(each) && fit_on(each) == Fit::kUnschedulable) return false;
  }
  return true;
}

NodeSearch::PreferenceChange NodeSearch::comparePreferences(const Attempt& attempt, NodeIndex node,
                                                            NodeIndex other) {
  const Shape& shape = shapes_.at(attempt.shape);
  for (const std::size_t i : plugins_.preferences) {
    ScorePlugin& plugin = *plugins_.scores[i];
    if (!plugin.applies(shape)) continue;
    const std::int64_t gain = plugin.score(shape, cache_.view(cache_.nodeAt(node))) -
                              plugin.score(shape, cache_.view(cache_.nodeAt(other)));
    const bool reversed = plugins_.columns[i].normalise == placement::Normalise::kMaxReversed;
    if (reversed ? gain > 0 : gain < 0) return {plugins_.score_names[i]};
  }
  const kubeapi::PodSpec& spec = attempt.pod.spec;
  for (const kubeapi::TopologySpreadConstraint& rule : spec.spread) {
    if (!rule.do_not_schedule && !spreadsAsWell(attempt, rule, node, other))
      return {"PodTopologySpread"};
  }
  plugins_.inter_pod.prepare(attempt, shape);
  std::vector<ScoreFinding> findings;
  plugins_.inter_pod.inspectScores(std::array{node, other}, findings);
  const auto score = std::ranges::find(findings, "InterPodAffinity", &ScoreFinding::plugin);
  if (score == findings.end()) return {};
  const std::int64_t gain = score->raw[0] - score->raw[1];
  const bool own = !spec.affinity.pod_affinity.preferred.empty() ||
                   !spec.affinity.pod_anti_affinity.preferred.empty();
  return {gain < 0 && (own || score->raw[0] < 0) ? score->plugin : "", gain};
}

}  // namespace stowage::scheduling
