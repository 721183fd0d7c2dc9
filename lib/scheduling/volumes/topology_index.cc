#include "scheduling/volumes/topology_index.h"

#include <algorithm>

namespace stowage::scheduling {
namespace {

using kubeapi::SelectorOperator;
using kubeapi::SelectorRequirement;

// Requirements with more values are not indexed, because each value costs an index entry.
constexpr std::size_t kMaxValues = 64;

// Returns the In requirement with the fewest values, or null if none can be indexed.
const SelectorRequirement* narrowest(const std::vector<SelectorRequirement>& requirements) {
  const SelectorRequirement* best = nullptr;
  for (const SelectorRequirement& requirement : requirements) {
    if (requirement.op != SelectorOperator::kIn || requirement.values.size() > kMaxValues) continue;
    if (best == nullptr || requirement.values.size() < best->values.size()) best = &requirement;
  }
  return best;
}

}  // namespace

void TopologyIndex::addUnder(std::uint32_t number, const SelectorRequirement& requirement) {
  auto& by_value = by_label_[requirement.key];
  for (const base::Symbol& value : requirement.values) {
    Numbers& numbers = by_value[value];
    if (numbers.empty() || numbers.back() != number) numbers.push_back(number);
  }
}

// Terms are ORed, so only a selector with a single term can be indexed under one label.
void TopologyIndex::add(std::uint32_t number,
                        const std::optional<kubeapi::NodeSelector>& selector) {
  const SelectorRequirement* requirement = nullptr;
  if (selector && selector->terms.size() == 1) {
    requirement = narrowest(selector->terms[0].match_expressions);
  }
  if (requirement == nullptr) {
    anywhere_.push_back(number);
  } else {
    addUnder(number, *requirement);
  }
}

void TopologyIndex::add(std::uint32_t number, const kubeapi::LabelSelector& selector) {
  const SelectorRequirement* requirement = narrowest(selector.requirements);
  if (requirement == nullptr) {
    anywhere_.push_back(number);
  } else {
    addUnder(number, *requirement);
  }
}

}  // namespace stowage::scheduling
