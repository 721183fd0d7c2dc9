// The part of PodTopologySpread that reports pod counts for explanations
// (framework/filter_facts.h).
#include "scheduling/plugins/pod_topology_spread/pod_topology_spread.h"

namespace stowage::scheduling {
namespace {

// Narrows `counted` to pods whose pod-template-hash differs from that of `pod`.
PodPredicate ofOtherRevisions(PodPredicate counted, const kubeapi::Pod& pod) {
  static const Symbol hash("pod-template-hash");
  const Symbol* own = pod.meta.labels.find(hash);
  if (own == nullptr) return {};
  for (PodTerm& term : counted.terms) {
    term.selector->requirements.push_back({hash, kubeapi::SelectorOperator::kExists, {}});
    term.selector->requirements.push_back({hash, kubeapi::SelectorOperator::kNotIn, {*own}});
    sortLists(term);
  }
  return counted;
}

std::optional<std::size_t> positionInSpec(const kubeapi::Pod& pod, std::size_t among_required) {
  for (std::size_t i = 0; i < pod.spec.spread.size(); ++i) {
    if (pod.spec.spread[i].do_not_schedule && among_required-- == 0) return i;
  }
  return std::nullopt;
}

}  // namespace

std::vector<SpreadDomain> PodTopologySpread::countDomains(const kubeapi::Pod& pod,
                                                          const Shape& shape,
                                                          SpreadConstraint constraint,
                                                          const KeyDomains& keys,
                                                          SpreadViolation& common) {
  const std::vector<std::uint8_t> counting = nodes_.counting(constraint, shape);
  constraint.honor_taints = true;
  const std::vector<std::uint8_t>& tolerated = nodes_.counting(constraint, shape);
  std::vector<SpreadDomain> domains(keys.size());
  const PodPredicate revisions = ofOtherRevisions(constraint.counted, pod);
  for (const auto& [node, count] : peers_.counters().count(revisions).items()) {
    if (counting[node] == 0) continue;
    domains[keys.of()[node]].other_revisions += count;
    common.counts_other_revisions = true;
  }
  const SpreadDomain* emptiest = nullptr;
  for (std::size_t slot = 0; slot < counting.size(); ++slot) {
    const Domain at = keys.of()[slot];
    if (at == kNoDomain) continue;
    SpreadDomain& domain = domains[at];
    domain.value = *peers_.topology().nodes()[slot]->meta.labels.find(constraint.topology_key);
    domain.pods = counts_[at];
    if (counting[slot] == 0) continue;
    (tolerated[slot] != 0 ? domain.tolerated : common.counts_tainted_nodes) = true;
    if (emptiest == nullptr || domain.pods < emptiest->pods) emptiest = &domain;
  }
  if (emptiest != nullptr) common.emptiest = *emptiest;
  return domains;
}

void PodTopologySpread::describe(const kubeapi::Pod& pod, const Shape& shape,
                                 std::span<const DescribedNode> nodes) {
  const std::vector<SpreadConstraint> constraints = rules_.of(pod, true);
  if (constraints.empty()) return;
  nodes_.prepare(constraints, true);
  for (std::size_t i = 0; i < constraints.size(); ++i) {
    const SpreadConstraint& constraint = constraints[i];
    SpreadViolation common;
    common.constraint = positionInSpec(pod, i);
    common.topology_key = constraint.topology_key;
    common.max_skew = constraint.max_skew;
    Gate gate;
    gate.domains = nodes_.domains(i);
    std::int64_t added = 0;
    std::vector<SpreadDomain> domains;
    if (gate.domains != nullptr) {
      added = prepareGate(constraint, shape, gate);
      domains = countDomains(pod, shape, constraint, *gate.domains, common);
    }
    for (const DescribedNode& node : nodes) {
      const Domain at = gate.domains == nullptr ? kNoDomain : gate.domains->of()[node.index];
      if (at != kNoDomain && gate.closed[at] == 0) continue;
      SpreadViolation& violation = node.facts->spread.emplace_back(common);
      if (at == kNoDomain) continue;
      violation.domain = domains[at];
      violation.skew = domains[at].pods + added;
    }
  }
}

}  // namespace stowage::scheduling
