// Diagnosis: words the results of a NodeSearch: why no node takes a pod, and all findings about one
// pod. A view without state of its own, for the time of a call. `blocked` is as in node_search.h.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "scheduling/framework/fit_error.h"
#include "scheduling/framework/inspection.h"
#include "scheduling/framework/node_search.h"
#include "scheduling/framework/profile_plugins.h"

namespace stowage::scheduling {

class Diagnosis {
 public:
  Diagnosis(ProfilePlugins& plugins, NodeSearch& search, const ClusterCache& cache)
      : plugins_(plugins), search_(search), cache_(cache) {}

  // Why bestNode() found no node. The cluster has at least one node.
  FitError explain(const Attempt& attempt, std::span<const NodeFilterResult> blocked = {});
  // Adds the reasons of a result to `counts`. The cluster has not changed since the check.
  void addReasons(const Attempt& attempt, placement::NodeIndex node,
                  const placement::FilterResult& result, ReasonCounts& counts,
                  std::size_t times = 1) const;

  // Everything about the pod, for tests and for people (diagnosis_inspect.cc).
  PodInspection inspect(const Attempt& attempt, std::span<const NodeFilterResult> blocked = {});
  // Only the result of PreFilter, and that of the filters for one node, which may be kNoNode.
  PodInspection inspectNode(const Attempt& attempt, std::span<const NodeFilterResult> blocked,
                            placement::NodeIndex node);

 private:
  [[nodiscard]] const Shape& shapeOf(const Attempt& attempt) const {
    return search_.shapes().at(attempt.shape);
  }
  FitError explainNamed(const Attempt& attempt, std::span<const NodeFilterResult> blocked);
  // True: the pod is rejected before any node is checked, and `found` says why, also for `nodes`.
  bool inspectPreFilter(const Attempt& attempt, std::span<const placement::NodeIndex> nodes,
                        PodInspection& found);
  void inspectSelection(const Attempt& attempt, std::span<const NodeFilterResult> blocked,
                        std::span<const placement::NodeIndex> feasible, PodInspection& found);
  // Sets the facts of the findings that are rejections; `nodes` are their slots.
  void addFacts(const Attempt& attempt, std::span<const placement::NodeIndex> nodes,
                std::vector<NodeFinding>& findings);
  [[nodiscard]] NodeFinding findingOf(const Attempt& attempt, placement::NodeIndex node,
                                      const placement::FilterResult& result) const;
  std::vector<ScoreFinding> localScores(ShapeId id,
                                        const std::vector<placement::NodeIndex>& feasible);

  ProfilePlugins& plugins_;
  NodeSearch& search_;
  const ClusterCache& cache_;
};

}  // namespace stowage::scheduling
