// PodTopologySpread: spreads the pods that match a selector evenly over the domains of a topology
// key. Filter (DoNotSchedule) and score (ScheduleAnyway). Single-threaded; refers to the
// ClusterCache's PeerIndex, which outlives it. Source of the semantics and texts: kube-scheduler
// plugins/podtopologyspread/{filtering,scoring,plugin}.go, v1.36.3.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "scheduling/cache/peers/peer_index.h"
#include "scheduling/framework/inter_pod_plugin.h"
#include "scheduling/plugins/pod_topology_spread/spread_constraints.h"

namespace stowage::scheduling {

// The nodes whose pods count, for the constraints of one pod.
class SpreadNodes {
 public:
  explicit SpreadNodes(PeerIndex& peers) : peers_(peers) {}
  // With `all_keys` only nodes that have the keys of all constraints count, else all nodes.
  void prepare(const std::vector<SpreadConstraint>& constraints, bool all_keys);
  [[nodiscard]] const KeyDomains* domains(std::size_t constraint) const {
    return domains_[constraint];
  }
  // Returns whether the node exists and has the topology keys that prepare() required.
  [[nodiscard]] bool takesPart(placement::NodeIndex node) const { return keyed_[node] != 0; }
  // Returns a flag for each node index, which is 1 when the node's pods count for that constraint.
  const std::vector<std::uint8_t>& counting(const SpreadConstraint& constraint, const Shape& shape);

 private:
  PeerIndex& peers_;
  NodePolicies policies_;
  // One entry per constraint, which is null if no node has its key.
  std::vector<const KeyDomains*> domains_;
  std::vector<std::uint8_t> keyed_;
  // The topology version and the required keys for which keyed_ was computed.
  std::pair<std::uint64_t, std::vector<const KeyDomains*>> keyed_for_;
  std::vector<std::uint8_t> counting_;
};

class PodTopologySpread final : public InterPodFilter {
 public:
  PodTopologySpread(PeerIndex& peers, SpreadRules rules)
      : peers_(peers), rules_(std::move(rules)), nodes_(peers) {}

  bool prepare(const kubeapi::Pod& pod, const Shape& shape) override;
  [[nodiscard]] placement::FilterResult check(placement::NodeIndex node,
                                              std::uint8_t rule) const override;
  [[nodiscard]] std::string_view reason(const placement::FilterResult& result) const override;
  [[nodiscard]] ReasonCode reasonCode(const placement::FilterResult& result) const override;
  void describe(const kubeapi::Pod& pod, const Shape& shape,
                std::span<const DescribedNode> nodes) override;
  [[nodiscard]] EventSet events() const override;
  [[nodiscard]] bool queueingHint(const kubeapi::Pod& pod,
                                  const ClusterEvent& event) const override;

 private:
  struct Gate {
    const KeyDomains* domains = nullptr;
    std::vector<std::uint8_t> closed;  // by domain: one more pod would exceed maxSkew
  };
  // Fills `gate` and counts_. Returns the offset that turns a domain's pod count into its skew.
  std::int64_t prepareGate(const SpreadConstraint& constraint, const Shape& shape, Gate& gate);
  // Call this after prepareGate(). It also sets the fields of `common` that are equal for all
  // nodes.
  std::vector<SpreadDomain> countDomains(const kubeapi::Pod& pod, const Shape& shape,
                                         SpreadConstraint constraint, const KeyDomains& keys,
                                         SpreadViolation& common);

  PeerIndex& peers_;
  const SpreadRules rules_;
  SpreadNodes nodes_;
  std::vector<Gate> gates_;
  std::size_t used_ = 0;
  std::vector<std::int64_t> counts_;    // scratch, by domain
  std::vector<std::uint8_t> eligible_;  // scratch, by domain
};

class PodTopologySpreadScore final : public InterPodScore {
 public:
  PodTopologySpreadScore(PeerIndex& peers, SpreadRules rules)
      : peers_(peers), rules_(std::move(rules)), nodes_(peers) {}

  bool prepare(const kubeapi::Pod& pod, const Shape& shape) override;
  void score(std::span<const placement::NodeIndex> feasible, std::span<std::int64_t> raw) override;
  void normalise(std::span<const placement::NodeIndex> feasible,
                 std::span<std::int64_t> values) override;

 private:
  void addHost(std::size_t index, std::span<const placement::NodeIndex> feasible);
  void addDomains(std::size_t index, std::span<const placement::NodeIndex> feasible);

  PeerIndex& peers_;
  const SpreadRules rules_;
  SpreadNodes nodes_;
  std::vector<SpreadConstraint> constraints_;
  const Shape* shape_ = nullptr;
  std::vector<double> sums_;
  std::vector<std::int64_t> counts_;     // scratch, by domain
  std::vector<std::uint8_t> candidate_;  // scratch, by domain
};

}  // namespace stowage::scheduling
