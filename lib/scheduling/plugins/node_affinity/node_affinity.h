// NodeAffinity: the pod's nodeSelector and node affinity, and the affinity that its profile adds to
// all pods (NodeAffinityArgs.addedAffinity). Immutable.
// Source: kube-scheduler plugins/nodeaffinity, v1.36.3.
#pragma once

#include <vector>

#include "scheduling/framework/plugin.h"
#include "scheduling/plugins/node_affinity/node_affinity_args.h"
#include "scheduling/shapes/required_nodes.h"

namespace stowage::scheduling {

class NodeAffinity final : public FilterPlugin {
 public:
  explicit NodeAffinity(const NodeAffinityArgs& args) : added_({}, args.required) {}
  [[nodiscard]] bool requiresNodes() const override { return true; }
  [[nodiscard]] bool acceptsFewerPods() const override { return true; }
  [[nodiscard]] bool applies(const Shape& shape) const override;
  [[nodiscard]] placement::FilterResult check(const Shape& shape, const NodeView& node,
                                              std::uint8_t rule) const override;
  void reasons(const Shape& shape, const NodeView& node, const placement::FilterResult& result,
               std::vector<std::string>& out) const override;
  [[nodiscard]] ReasonCode reasonCode(const placement::FilterResult& result) const override;
  void describe(const Shape& shape, const NodeView& node, FilterFacts& facts) const override;
  [[nodiscard]] EventSet events() const override;
  [[nodiscard]] bool queueingHint(const Shape& shape, const ClusterEvent& event) const override;

 private:
  const RequiredNodes added_;
};

// Sum of the weights of the preferred terms that a node matches, the profile's and the pod's.
class NodeAffinityScore final : public ScorePlugin {
 public:
  explicit NodeAffinityScore(const NodeAffinityArgs& args) : added_(args.preferred) {}
  [[nodiscard]] placement::Normalise normalise() const override {
    return placement::Normalise::kMax;
  }
  [[nodiscard]] bool applies(const Shape& shape) const override;
  [[nodiscard]] std::int64_t score(const Shape& shape, const NodeView& node) override;

 private:
  const std::vector<kubeapi::PreferredNodeTerm> added_;
};

}  // namespace stowage::scheduling
