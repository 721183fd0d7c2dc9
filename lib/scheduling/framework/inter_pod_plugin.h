// InterPodFilter and InterPodScore: the plugins whose result for a node depends on pods of other
// nodes (inter-pod affinity, topology spread). Each attempt prepares them once and then asks about
// many nodes. Nothing is cached, so both must be cheap: passes over flat arrays, never over pods.
// The scheduling thread alone calls them.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "placement/cluster_state.h"
#include "placement/filter_result.h"
#include "scheduling/framework/cluster_event.h"
#include "scheduling/framework/filter_facts.h"
#include "scheduling/shapes/shape.h"

namespace stowage::scheduling {

struct DescribedNode {
  placement::NodeIndex index = placement::kNoNode;
  FilterFacts* facts = nullptr;
};

class InterPodFilter {
 public:
  virtual ~InterPodFilter() = default;
  // Prepares check(), which stays valid until the next prepare() or change of the cluster. Returns
  // false if this filter cannot reject the pod. check() is then not called (kube-scheduler's Skip).
  virtual bool prepare(const kubeapi::Pod& pod, const Shape& shape) = 0;
  [[nodiscard]] virtual placement::FilterResult check(placement::NodeIndex node,
                                                      std::uint8_t rule) const = 0;
  // The reason for a rejection by check(), in kube-scheduler's words. It depends on the result's
  // `reasons` alone, so that one text serves all nodes with the same ones.
  [[nodiscard]] virtual std::string_view reason(const placement::FilterResult& result) const = 0;
  // The events that queueingHint() is asked about. Name one for everything that the filter reads.
  [[nodiscard]] virtual EventSet events() const = 0;
  // Whether a waiting pod that this filter rejected may fit after the event (queueing hint).
  [[nodiscard]] virtual bool queueingHint(const kubeapi::Pod& pod,
                                          const ClusterEvent& event) const = 0;

  // For explanations, as in FilterPlugin. describe() needs no prepare().
  [[nodiscard]] virtual ReasonCode reasonCode(const placement::FilterResult& /*result*/) const {
    return ReasonCode::kOther;
  }
  virtual void describe(const kubeapi::Pod& /*pod*/, const Shape& /*shape*/,
                        std::span<const DescribedNode> /*nodes*/) {}
};

class InterPodScore {
 public:
  virtual ~InterPodScore() = default;
  // Prepares score(). Returns false if all nodes are equal for this pod (upstream: Skip).
  virtual bool prepare(const kubeapi::Pod& pod, const Shape& shape) = 0;
  // The raw value of each feasible node.
  virtual void score(std::span<const placement::NodeIndex> feasible,
                     std::span<std::int64_t> raw) = 0;
  // Turns the raw values that score() gave for the same nodes into 0..100.
  virtual void normalise(std::span<const placement::NodeIndex> feasible,
                         std::span<std::int64_t> values) = 0;
};

}  // namespace stowage::scheduling
