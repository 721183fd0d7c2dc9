#include "scheduling/framework/inter_pod_rules.h"

#include <algorithm>

namespace stowage::scheduling {

using placement::FilterResult;
using placement::Fit;
using placement::NodeIndex;

void InterPodRules::addFilter(std::unique_ptr<InterPodFilter> filter, std::uint8_t rule,
                              PluginId id) {
  filters_.push_back({std::move(filter), rule, id, false});
}

void InterPodRules::addScore(std::unique_ptr<InterPodScore> score, const config::PluginUse& use,
                             std::size_t counter) {
  scores_.push_back({std::move(score), use.name, use.weight, counter, false});
}

bool InterPodRules::prepareFilters(const Attempt& attempt, const Shape& shape) {
  bool any = false;
  for (Filter& filter : filters_) {
    filter.active = filter.plugin->prepare(attempt.pod, shape);
    any |= filter.active;
  }
  return any;
}

bool InterPodRules::prepare(const Attempt& attempt, const Shape& shape) {
  bool any = prepareFilters(attempt, shape);
  for (Score& score : scores_) {
    score.active = score.plugin->prepare(attempt.pod, shape);
    any |= score.active;
  }
  return any;
}

FilterResult InterPodRules::combined(const FilterResult& local, NodeIndex node,
                                     std::span<std::uint64_t> evaluations) const {
  if (local.fit != Fit::kFits && local.rule == kNotNamedRule) return local;
  for (const Filter& filter : filters_) {
    if (!filter.active) continue;
    if (local.fit != Fit::kFits && local.rule < filter.rule) return local;
    ++evaluations[filter.rule];
    const FilterResult result = filter.plugin->check(node, filter.rule);
    if (result.fit != Fit::kFits) return result;
  }
  return local;
}

FilterResult InterPodRules::checkOne(std::uint8_t rule, NodeIndex node) const {
  const auto filter = std::ranges::find(filters_, rule, &Filter::rule);
  if (filter == filters_.end() || !filter->active) return {};
  return filter->plugin->check(node, rule);
}

void InterPodRules::keepFeasible(std::vector<NodeIndex>& nodes,
                                 std::span<std::uint64_t> evaluations, CycleTimer& timer) const {
  for (const Filter& filter : filters_) {
    if (!filter.active) continue;
    evaluations[filter.rule] += nodes.size();
    timer.filterAll(filter.rule, [&] {
      Fit worst = Fit::kFits;
      std::erase_if(nodes, [&](NodeIndex node) {
        const Fit fit = filter.plugin->check(node, filter.rule).fit;
        worst = std::max(worst, fit);
        return fit != Fit::kFits;
      });
      return worst;
    });
  }
}

void InterPodRules::score(std::span<const NodeIndex> nodes, std::vector<std::int64_t>& sums,
                          std::span<std::uint64_t> evaluations, CycleTimer& timer) {
  sums.clear();
  for (const Score& score : scores_) {
    if (!score.active) continue;
    evaluations[score.counter] += nodes.size();
    sums.resize(nodes.size(), 0);
    raw_.assign(nodes.size(), 0);
    timer.score(score.counter, [&] {
      score.plugin->score(nodes, raw_);
      score.plugin->normalise(nodes, raw_);
    });
    for (std::size_t i = 0; i < nodes.size(); ++i) sums[i] += score.weight * raw_[i];
  }
}

void InterPodRules::inspectScores(std::span<const NodeIndex> nodes,
                                  std::vector<ScoreFinding>& findings) {
  if (nodes.empty()) return;
  for (const Score& score : scores_) {
    if (!score.active) continue;
    ScoreFinding& finding = findings.emplace_back();
    finding.plugin = score.name;
    finding.weight = score.weight;
    finding.raw.resize(nodes.size());
    score.plugin->score(nodes, finding.raw);
    finding.normalised = finding.raw;
    score.plugin->normalise(nodes, finding.normalised);
  }
}

void InterPodRules::describe(const Attempt& attempt, const Shape& shape,
                             std::span<const DescribedNode> nodes) {
  for (const Filter& filter : filters_) filter.plugin->describe(attempt.pod, shape, nodes);
}

const InterPodFilter* InterPodRules::filterOf(std::uint8_t rule) const {
  for (const Filter& filter : filters_) {
    if (filter.rule == rule) return filter.plugin.get();
  }
  return nullptr;
}

PluginSet InterPodRules::filters() const {
  PluginSet set = 0;
  for (const Filter& filter : filters_) set |= bitOf(filter.id);
  return set;
}

PluginSet InterPodRules::queueingHints(const kubeapi::Pod& pod, const ClusterEvent& event) const {
  PluginSet set = 0;
  for (const Filter& filter : filters_) {
    if (!event.isIn(filter.plugin->events())) continue;
    if (filter.plugin->queueingHint(pod, event)) set |= bitOf(filter.id);
  }
  return set;
}

}  // namespace stowage::scheduling
