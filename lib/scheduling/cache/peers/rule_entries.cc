#include "scheduling/cache/peers/rule_entries.h"

#include <algorithm>

namespace stowage::scheduling {
namespace {

std::size_t entriesOf(const std::optional<kubeapi::LabelSelector>& selector) {
  return selector ? scheduling::entriesOf(selector->requirements) : 0;
}

std::size_t entriesOf(const kubeapi::NodeSelectorTerm& term) {
  return scheduling::entriesOf(term.match_expressions) + scheduling::entriesOf(term.match_fields);
}

std::size_t entriesOf(const kubeapi::PodAffinityTerm& term) {
  return term.namespaces.size() + entriesOf(term.label_selector) +
         entriesOf(term.namespace_selector) + term.match_label_keys.size() +
         term.mismatch_label_keys.size();
}

std::size_t entriesOf(const kubeapi::PodAffinityRules& rules) {
  std::size_t count = 0;
  for (const auto& term : rules.required) count += entriesOf(term);
  for (const auto& preferred : rules.preferred) count += entriesOf(preferred.term);
  return count;
}

}  // namespace

std::size_t entriesOf(const std::vector<kubeapi::SelectorRequirement>& requirements) {
  std::size_t count = 0;
  for (const auto& requirement : requirements) {
    count += std::max<std::size_t>(requirement.values.size(), 1);
  }
  return count;
}

RuleEntries ruleEntries(const kubeapi::Pod& pod) {
  const kubeapi::Affinity& affinity = pod.spec.affinity;
  RuleEntries count;
  if (affinity.node_required) {
    for (const auto& term : affinity.node_required->terms) count.nodes += entriesOf(term);
  }
  for (const auto& preferred : affinity.node_preferred) count.nodes += entriesOf(preferred.term);
  count.peers = entriesOf(affinity.pod_affinity) + entriesOf(affinity.pod_anti_affinity);
  for (const auto& constraint : pod.spec.spread) {
    count.spread += entriesOf(constraint.label_selector) + constraint.match_label_keys.size();
  }
  return count;
}

}  // namespace stowage::scheduling
