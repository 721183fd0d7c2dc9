// FilterPlugin and ScorePlugin: the plugins that read one node. A filter says whether pods of a
// shape may go on the node, a score says how well they fit there. Results are cached, so they must
// depend on nothing but the shape and the node, or on what epoch() covers. The scheduling thread
// alone calls plugins. They must not throw, and a filter that accepts a node must not allocate.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "kubeapi/pod.h"
#include "placement/filter_result.h"
#include "placement/shape_cache.h"
#include "scheduling/framework/cluster_event.h"
#include "scheduling/framework/filter_facts.h"
#include "scheduling/shapes/shape.h"

namespace stowage::scheduling {

class Trial;

// A pod that cannot be placed whatever the nodes are like, e.g. because its claim is missing.
struct PreFilterRejection {
  bool unresolvable = true;  // false: removing pods may help
  std::string message;
};

class FilterPlugin {
 public:
  virtual ~FilterPlugin() = default;
  // Called once for each new shape, before applies(), to derive from it what check() will need.
  virtual void prepare(Shape& /*shape*/) const {}
  // False: this filter can never reject the shape. check() is then not called (upstream: Skip).
  [[nodiscard]] virtual bool applies(const Shape& /*shape*/) const { return true; }
  // Called before any node is checked. After a rejection that is not unresolvable the filters
  // behind this one are still asked, as upstream's PreFilter does.
  [[nodiscard]] virtual std::optional<PreFilterRejection> preFilter(const kubeapi::Pod& /*pod*/,
                                                                    const Shape& /*shape*/) const {
    return std::nullopt;
  }
  // If this number changes for a shape, all results for it are void: for filters that read objects
  // beside nodes. Must be cheap.
  [[nodiscard]] virtual std::uint64_t epoch(const Shape& /*shape*/) const { return 0; }
  [[nodiscard]] virtual placement::FilterResult check(const Shape& shape, const NodeView& node,
                                                      std::uint8_t rule) const = 0;
  // The reasons for a rejection by check(), in kube-scheduler's words. The node has not changed
  // since.
  virtual void reasons(const Shape& shape, const NodeView& node,
                       const placement::FilterResult& result,
                       std::vector<std::string>& out) const = 0;
  // The events that queueingHint() is asked about. Name one for everything that the filter reads.
  [[nodiscard]] virtual EventSet events() const = 0;
  // Whether a pod that this filter rejected may fit after the event (upstream: queueing hint).
  [[nodiscard]] virtual bool queueingHint(const Shape& shape, const ClusterEvent& event) const = 0;

  // The trial is about to put the pod on a node that check() accepts. Takes what Reserve would, so
  // that the next member of its gang cannot have it.
  virtual void assume(const kubeapi::Pod& /*pod*/, const Shape& /*shape*/, const NodeView& /*node*/,
                      Trial& /*trial*/) const {}

  // Like check(), for a node whose devices are held for a gang.
  [[nodiscard]] virtual placement::FilterResult checkHeldDevices(const Shape& /*shape*/,
                                                                 std::uint8_t /*rule*/) const {
    return {};
  }

  // For explanations. A plugin without these two is explained by its reasons() alone.

  [[nodiscard]] virtual ReasonCode reasonCode(const placement::FilterResult& /*result*/) const {
    return ReasonCode::kOther;
  }
  // Sets the plugin's part of `facts`, whether or not check() accepts the node.
  virtual void describe(const Shape& /*shape*/, const NodeView& /*node*/,
                        FilterFacts& /*facts*/) const {}

  // The rest makes decisions cheaper. A plugin may leave it out.

  // The filter enforces shape.required_nodes. If these name nodes, no other node is checked
  // (upstream: PreFilterResult.NodeNames).
  [[nodiscard]] virtual bool requiresNodes() const { return false; }
  // If the filter accepts a node, it also accepts it with fewer pods.
  [[nodiscard]] virtual bool acceptsFewerPods() const { return false; }
  // What check() would return if pods that hold `freed` left the node. nullopt: only a trial on the
  // cache can tell.
  [[nodiscard]] virtual std::optional<placement::FilterResult> checkIfFreed(
      const Shape& /*shape*/, const NodeView& /*node*/, std::uint8_t /*rule*/,
      std::span<const placement::Amount> /*freed*/) const {
    return std::nullopt;
  }
};

// Keeps a score from giving one node or zone most of a workload, and from returning replacements to
// a node that is being emptied. It is asked after the scores.
class ReplicaSpreading {
 public:
  virtual ~ReplicaSpreading() = default;
  // How many of the pod's replicas the node has. With kMost or kAll it should not get this one.
  enum class Share : std::uint8_t { kFair, kMost, kAll };
  [[nodiscard]] virtual Share shareOf(const kubeapi::Pod& pod, placement::NodeIndex node) const = 0;
  // Whether a pod goes to `other`, which it likes as much, instead of a node with this share.
  // With kFair, only a node in use is an alternative.
  [[nodiscard]] virtual bool isAlternative(const Shape& shape, Share share,
                                           placement::NodeIndex best,
                                           placement::NodeIndex other) = 0;

  // The second rule. A pod is exposed on a node if the loss of the node or of its zone would then
  // take all pods of its workload, or the majority of a StatefulSet. Begins a decision.
  [[nodiscard]] virtual bool isExposedOn(const kubeapi::Pod& pod, placement::NodeIndex node) = 0;
  // Of that pod. Lower is better; 0: it is not exposed.
  [[nodiscard]] virtual std::uint64_t exposureOn(placement::NodeIndex node) const = 0;

  // The third rule. An evicted pod is terminating on the node, so somebody may be emptying it.
  [[nodiscard]] virtual bool hasEvictedPod(placement::NodeIndex node) = 0;
  // Whether `node` is fuller than `other`, and has accelerators only if `other` has them.
  [[nodiscard]] virtual bool isFullerAndAlike(placement::NodeIndex node,
                                              placement::NodeIndex other) = 0;

  // The last rule. Returns whether a node of equal cost could be better, because of its zone or its
  // images.
  [[nodiscard]] virtual bool mayBreakTie(const kubeapi::Pod& pod, placement::NodeIndex node) = 0;
  // Returns `best` or one of the nodes with an equal sum of scores. `results` are those of the
  // filters.
  [[nodiscard]] virtual placement::NodeIndex breakTie(
      const kubeapi::Pod& pod, const placement::ScoredNode& best,
      std::span<const placement::ScoredNode> equals,
      std::span<const placement::FilterResult> results) = 0;
};

class ScorePlugin {
 public:
  virtual ~ScorePlugin() = default;
  // How the raw values of all feasible nodes become 0 to 100. kNone: score() returns 0 to 100.
  [[nodiscard]] virtual placement::Normalise normalise() const {
    return placement::Normalise::kNone;
  }
  // The same in a profile whose other scores are all preferences.
  [[nodiscard]] virtual placement::Normalise normaliseBesidePreferences() const {
    return normalise();
  }
  // False: all nodes are equal for the shape, with a raw value of 0. score() is then not called.
  [[nodiscard]] virtual bool applies(const Shape& /*shape*/) const { return true; }
  // The raw value of a feasible node.
  [[nodiscard]] virtual std::int64_t score(const Shape& shape, const NodeView& node) = 0;
  // Raw values decide between nodes whose weighted sums are equal (placement::ScoreColumn).
  [[nodiscard]] virtual bool rawBreaksTies() const { return false; }
  // The score reads shape.spec.images. Without such a score shapes do not distinguish images.
  [[nodiscard]] virtual bool readsImages() const { return false; }
  // The first attempt to place a pod of this shape begins.
  virtual void arrived(const Shape& /*shape*/) {}
  // How many of the last arrivals the score depends on.
  [[nodiscard]] virtual std::size_t window() const { return 0; }
  // Forgets all arrivals and takes these, oldest first. The caller drops all cached scores.
  virtual void setArrivals(std::span<const Shape* const> /*shapes*/) {}
  // Called before each decision. True: all scores so far are void.
  virtual bool renewed() { return false; }
  // If this number changes for a shape, all scores for it are void: for scores that read more than
  // the node. 0: never. Must be cheap.
  [[nodiscard]] virtual std::uint64_t epoch(const Shape& /*shape*/) const { return 0; }
  // The terms of score(), for people. Empty: it has none.
  [[nodiscard]] virtual std::string describe(const Shape& /*shape*/, const NodeView& /*node*/) {
    return {};
  }
  // Null: the plugin does not care where the replicas of a workload are.
  [[nodiscard]] virtual ReplicaSpreading* replicaSpreading() { return nullptr; }
};

// The result of a filter that rejects a node for its only reason.
inline placement::FilterResult rejected(std::uint8_t rule, placement::Fit fit) {
  return {.reasons = 0, .rule = rule, .fit = fit};
}

}  // namespace stowage::scheduling
