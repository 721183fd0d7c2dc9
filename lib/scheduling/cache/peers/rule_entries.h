// ruleEntries() counts the list entries in a pod's affinity rules and spread constraints.
#pragma once

#include <cstddef>

#include "kubeapi/pod.h"

namespace stowage::scheduling {

// A pod with more entries is not scheduled. If it is already on a node, its terms are ignored,
// because they would be searched when other pods are scheduled.
inline constexpr std::size_t kMaxRuleEntries = 10'000;

struct RuleEntries {
  std::size_t nodes = 0;   // node affinity
  std::size_t peers = 0;   // affinity and anti-affinity between pods
  std::size_t spread = 0;  // spread constraints
  [[nodiscard]] std::size_t total() const { return nodes + peers + spread; }
};
RuleEntries ruleEntries(const kubeapi::Pod& pod);

// A requirement counts once for each of its values, and once when it has none.
std::size_t entriesOf(const std::vector<kubeapi::SelectorRequirement>& requirements);

}  // namespace stowage::scheduling
