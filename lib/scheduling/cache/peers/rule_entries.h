// ruleEntries: how long the lists are that a pod's rules about nodes and other pods are made of:
// namespaces, requirements of selectors with their values, and label keys. Pure.
#pragma once

#include <cstddef>

#include "kubeapi/pod.h"

namespace stowage::scheduling {

// Pods with more are not placed, and the terms of placed ones with more do not count: every list is
// looked through for other pods, too.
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
