// ProfileRunner: runs the plugins of one profile over the nodes of the cluster. It owns the
// plugins, the shapes of the profile's pods, and the cached results. Single-threaded; refers to the
// ClusterCache, which outlives it.
// There are two kinds of filters and scores. The results of FilterPlugin and ScorePlugin depend on
// the shape and one node; they are cached. Those of InterPodFilter and InterPodScore depend on pods
// of other nodes; every decision computes them again.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "placement/shape_cache.h"
#include "scheduling/cache/cluster_cache.h"
#include "scheduling/cycle/attempt.h"
#include "scheduling/cycle/fit_error.h"
#include "scheduling/cycle/hint_observer.h"
#include "scheduling/cycle/node_filter_result.h"
#include "scheduling/framework/cycle_timer.h"
#include "scheduling/framework/inter_pod_rules.h"
#include "scheduling/framework/plugin.h"
#include "scheduling/framework/profile.h"
#include "scheduling/framework/registry.h"
#include "scheduling/report/inspection.h"
#include "scheduling/shapes/recent_arrivals.h"
#include "scheduling/shapes/shape_table.h"

namespace stowage::scheduling {

class ProfileRunner final : private placement::NodeRules {
 public:
  // `clock` measures decisions; null: nothing is measured.
  ProfileRunner(const Profile& profile, ClusterCache& cache, std::size_t max_shapes, bool verify,
                const base::Clock* clock = nullptr);
  ~ProfileRunner() override;
  ProfileRunner(const ProfileRunner&) = delete;
  ProfileRunner& operator=(const ProfileRunner&) = delete;

  [[nodiscard]] const std::string& schedulerName() const { return profile_.scheduler_name; }
  [[nodiscard]] const Profile& profile() const { return profile_; }
  // The configuration no longer has this profile. Bindings that have begun go on, new attempts are
  // not made.
  void retire() { retired_ = true; }
  [[nodiscard]] bool retired() const { return retired_; }
  [[nodiscard]] PluginSet enabled() const { return enabled_; }
  ShapeTable& shapes() { return shapes_; }
  // The shape of a new pod. Counts the pod as a user of the shape.
  ShapeId acquireShape(const kubeapi::Pod& pod);

  // Why no node took the pod.
  struct Explanation {
    std::string message;
    PluginSet unschedulable_plugins = 0;
    bool unresolvable = false;  // rejected before any node was looked at: removing pods cannot help
    std::string reason;         // the message without the count of nodes, when there is but one
  };
  // Rejected before any node is looked at; nullopt: go on with bestNode().
  std::optional<Explanation> preFilter(const Attempt& attempt);
  // A pod of this shape is tried for the first time.
  void arrived(ShapeId shape);
  // The last of these pods, as far as scores depend on them; oldest first.
  [[nodiscard]] std::vector<kubeapi::PodPtr> arrivals() const { return arrivals_.list(); }
  // From now on scores depend on the cluster and on these arrivals alone.
  void setArrivals(const std::vector<kubeapi::PodPtr>& pods);
  // The best feasible node; node is kNoNode when there is none. `blocked` lists nodes that the pod
  // must not get although the filters may accept them, by ascending index.
  placement::Choice bestNode(const Attempt& attempt,
                             std::span<const NodeFilterResult> blocked = {});
  // The feasible nodes without those in `blocked`, by ascending index.
  std::vector<placement::NodeIndex> feasibleNodes(const Attempt& attempt,
                                                  std::span<const NodeFilterResult> blocked);
  // Why bestNode() found no node. A node in `blocked` counts with the reasons that it has there.
  // The cluster has at least one node.
  Explanation explain(const Attempt& attempt, std::span<const NodeFilterResult> blocked = {});
  // Adds the reasons of a result of checkNow() to `counts`. The cluster has not changed since.
  void addReasons(const Attempt& attempt, placement::NodeIndex node,
                  const placement::FilterResult& result, ReasonCounts& counts,
                  std::size_t times = 1);
  // `now` is a result of checkNow(). Returns the result after pods that hold `freed` have left the
  // node, if the node is then still too small; nullopt: only a trial on the cache can tell.
  std::optional<placement::FilterResult> stillTooSmall(const Attempt& attempt,
                                                       const NodeFilterResult& now,
                                                       std::span<const placement::Amount> freed);
  // The result of all filters for one node, without cached results: for trials, which change the
  // ClusterCache for a moment (trial.h).
  placement::FilterResult checkNow(const Attempt& attempt, placement::NodeIndex node);
  // The nodes with the result kUnschedulable, where removing pods may help.
  std::vector<NodeFilterResult> resolvableNodes(const Attempt& attempt);
  // The node-local filters whose queueing hint says that a waiting pod of this shape, which they
  // rejected, may fit after the event. `observer` may be null; it is called for each hint.
  PluginSet nodeLocalHints(ShapeId shape, const ClusterEvent& event,
                           HintObserver* observer = nullptr) const;
  // The same for the inter-pod filters and this pod.
  PluginSet interPodHints(const kubeapi::Pod& pod, const ClusterEvent& event) const {
    return peers_.queueingHints(pod, event);
  }
  // All inter-pod filters.
  [[nodiscard]] PluginSet interPodFilters() const { return peers_.filters(); }
  // Everything about the pod, for tests and for people; see inspection.h.
  PodInspection inspect(const Attempt& attempt, std::span<const NodeFilterResult> blocked = {});
  // Only the result of PreFilter, and that of the filters for one node, which may be kNoNode.
  PodInspection inspectNode(const Attempt& attempt, std::span<const NodeFilterResult> blocked,
                            placement::NodeIndex node);
  // A node has a resource name that no node had before: prepares the shapes that request it again.
  void resourceAppeared();

  // How often each plugin was called. The caller may reset it.
  struct Evaluations {
    std::vector<std::uint64_t> filters;  // by position in filterNames()
    std::vector<std::uint64_t> scores;   // by position in scoreNames()
  };
  Evaluations& evaluations() { return evaluations_; }
  // Ends the measurement that preFilter() began: the node was known without bestNode().
  void decidedBeforehand() { watch_.end(); }
  // Where the time of the last decision went.
  [[nodiscard]] const CycleTimer& watch() const { return watch_; }
  [[nodiscard]] const std::vector<std::string>& filterNames() const { return filter_names_; }
  [[nodiscard]] const std::vector<std::string>& scoreNames() const { return score_names_; }

 private:
  struct LocalFilter {
    std::unique_ptr<FilterPlugin> plugin;  // null: this rule is an inter-pod filter
    PluginId id = 0;
  };

  placement::FilterResult check(ShapeId shape, placement::NodeIndex node) override;
  void checked() override { watch_.enter(CycleTimer::Phase::kScore); }
  void score(ShapeId shape, placement::NodeIndex node, std::span<std::int64_t> raw) override;
  placement::Choice choose(const Attempt& attempt, std::span<const NodeFilterResult> blocked);

  void addFilters(const Handle& handle);
  std::vector<placement::ScoreColumn> addScores(const Handle& handle);
  // Returns the name of the SelectionPlugin; empty: the profile has none.
  std::string addSelection(const Handle& handle);
  void prepare(Shape& shape);
  void forgetIfStale(ShapeId id);
  void forgetScoresIfStale(ShapeId id);
  [[nodiscard]] bool namesNodes(const Shape& shape) const;
  placement::Choice decideAmongNamed(ShapeId id, const Shape& shape,
                                     std::span<const NodeFilterResult> blocked, bool& several);
  placement::Choice decideAmongAll(const Attempt& attempt,
                                   std::span<const NodeFilterResult> blocked);
  // The highest sum of scores decides, or the profile's SelectionPlugin (profile_selection.cc).
  placement::Choice selectFromTotals(const Attempt& attempt, std::size_t feasible);
  placement::Choice selectFromIndex(const Attempt& attempt);
  placement::Choice selectByPlugin(const Attempt& attempt, const placement::Candidates& nodes);
  // The rule of ReplicaSpreading (profile_spreading.cc).
  placement::Choice selectAndSpread(const Attempt& attempt);
  void spreadFromTotals(const Attempt& attempt, placement::Choice& choice);
  [[nodiscard]] bool isLikedAsMuch(const placement::ScoreIndex& index, placement::NodeIndex node,
                                   placement::NodeIndex as) const;
  void inspectSelection(const Attempt& attempt, std::span<const NodeFilterResult> blocked,
                        std::span<const placement::NodeIndex> feasible, PodInspection& found);
  void keepCandidates(const Attempt& attempt, std::span<const NodeFilterResult> blocked);
  void addExtenderScores(const Attempt& attempt);
  void countReasons(const Shape& shape, placement::NodeIndex node,
                    const placement::FilterResult& result, std::size_t times, ReasonCounts& counts);
  Explanation explainNamed(const Attempt& attempt, const Shape& shape,
                           std::span<const NodeFilterResult> blocked);
  // True: the pod is rejected before any node is checked, and `found` says why, also for `nodes`.
  bool inspectPreFilter(const Attempt& attempt, std::span<const placement::NodeIndex> nodes,
                        PodInspection& found);
  // Sets the facts of the findings that are rejections; `nodes` are their slots.
  void addFacts(const Attempt& attempt, std::span<const placement::NodeIndex> nodes,
                std::vector<NodeFinding>& findings);
  NodeFinding findingOf(const Shape& shape, placement::NodeIndex node,
                        const placement::FilterResult& result);
  std::vector<ScoreFinding> localScores(ShapeId id,
                                        const std::vector<placement::NodeIndex>& feasible);

  const Profile profile_;
  ClusterCache& cache_;
  std::vector<LocalFilter> filters_;  // by rule, i.e. position in the profile
  std::vector<std::unique_ptr<ScorePlugin>> scores_;
  std::vector<placement::Normalise> normalise_;  // of each of scores_
  std::vector<std::size_t> preferences_;         // positions in scores_
  ReplicaSpreading* spreading_ = nullptr;        // of one of scores_
  // The node that the last decision has passed over for its replicas.
  placement::NodeIndex crowded_ = placement::kNoNode;
  InterPodRules peers_;
  std::unique_ptr<SelectionPlugin> selection_;  // null: the highest sum of scores decides
  RecentArrivals arrivals_;
  std::vector<std::string> filter_names_;
  std::vector<std::string> score_names_;  // node-local scores, inter-pod scores, then selection_
  PluginSet enabled_ = 0;
  bool retired_ = false;
  bool requires_nodes_ = false;  // a filter enforces Shape::required_nodes
  bool reads_images_ = false;    // a score reads the images of pods
  // The first filter that may reject a node that it accepted before pods left it.
  std::size_t first_unsteady_ = 0;
  Evaluations evaluations_;
  const base::Clock* clock_;
  CycleTimer watch_;
  std::unordered_map<ShapeId, std::uint64_t> epochs_;        // of shapes whose filters have one
  std::unordered_map<ShapeId, std::uint64_t> score_epochs_;  // of shapes whose scores have one
  std::vector<placement::NodeIndex> candidates_;             // scratch
  std::vector<std::int64_t> extra_;                          // scratch
  std::vector<placement::ScoredNode> totals_;                // scratch
  // Declared before shapes_, which drops the cached results of each shape that it releases.
  std::unique_ptr<placement::ShapeCache> cached_results_;
  ShapeTable shapes_;
};

}  // namespace stowage::scheduling
