// InterPodRules: the InterPodFilters and InterPodScores of one profile, prepared for one attempt at
// a time. Single-threaded; owned by ProfilePlugins.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "config/plugin_set.h"
#include "placement/cluster_state.h"
#include "placement/filter_result.h"
#include "scheduling/framework/attempt.h"
#include "scheduling/framework/cycle_timer.h"
#include "scheduling/framework/inspection.h"
#include "scheduling/framework/inter_pod_plugin.h"
#include "scheduling/framework/registry.h"

namespace stowage::scheduling {

// The value of FilterResult::rule for a node that is skipped because the pod's node affinity names
// other nodes. No filter runs for such a node.
inline constexpr std::uint8_t kNotNamedRule = 255;

class InterPodRules {
 public:
  // `rule` is the position of the filter in the profile, which orders it among all filters.
  void addFilter(std::unique_ptr<InterPodFilter> filter, std::uint8_t rule, PluginId id);
  // `counter` is the score's index in ProfilePlugins::score_names and in the evaluation counters.
  void addScore(std::unique_ptr<InterPodScore> score, const config::PluginUse& use,
                std::size_t counter);

  // Prepares filters and scores for the attempt. Returns false if none of them applies to the pod.
  bool prepare(const Attempt& attempt, const Shape& shape);
  // Like prepare(), but prepares only the filters.
  bool prepareFilters(const Attempt& attempt, const Shape& shape);

  // The result of all filters for a node; `local` is the result of the node-local ones. The first
  // filter of the profile that rejects the node counts.
  [[nodiscard]] placement::FilterResult combined(const placement::FilterResult& local,
                                                 placement::NodeIndex node,
                                                 std::span<std::uint64_t> evaluations) const;
  // Runs the filter at this position of the profile, if it is a prepared filter between pods.
  [[nodiscard]] placement::FilterResult checkOne(std::uint8_t rule,
                                                 placement::NodeIndex node) const;
  // Drops the nodes that a prepared filter rejects.
  void keepFeasible(std::vector<placement::NodeIndex>& nodes, std::span<std::uint64_t> evaluations,
                    CycleTimer& timer) const;
  // Replaces `sums` by the weighted normalised sums of the prepared scores; empty when there are
  // none.
  void score(std::span<const placement::NodeIndex> nodes, std::vector<std::int64_t>& sums,
             std::span<std::uint64_t> evaluations, CycleTimer& timer);

  // Appends the values of the prepared scores for feasible nodes.
  void inspectScores(std::span<const placement::NodeIndex> nodes,
                     std::vector<ScoreFinding>& findings);

  // Lets each filter add its facts about these nodes.
  void describe(const Attempt& attempt, const Shape& shape, std::span<const DescribedNode> nodes);

  // Returns the filter at this position of the profile, or null if that filter is node-local.
  [[nodiscard]] const InterPodFilter* filterOf(std::uint8_t rule) const;
  [[nodiscard]] PluginSet queueingHints(const kubeapi::Pod& pod, const ClusterEvent& event) const;
  [[nodiscard]] PluginSet filters() const;

 private:
  struct Filter {
    std::unique_ptr<InterPodFilter> plugin;
    std::uint8_t rule = 0;
    PluginId id = 0;
    bool active = false;
  };
  struct Score {
    std::unique_ptr<InterPodScore> plugin;
    std::string name;
    std::int64_t weight = 1;
    std::size_t counter = 0;
    bool active = false;
  };
  std::vector<Filter> filters_;  // Sorted by `rule`.
  std::vector<Score> scores_;
  std::vector<std::int64_t> raw_;  // scratch
};

}  // namespace stowage::scheduling
