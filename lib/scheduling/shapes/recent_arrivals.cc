#include "scheduling/shapes/recent_arrivals.h"

#include <algorithm>
#include <memory>

namespace stowage::scheduling {
namespace {

// These limit the size of a recorded pod. No score plugin reads more than this.
constexpr std::size_t kMaxArrivalResources = 16;
constexpr std::size_t kMaxArrivalRules = 64;

struct ArrivalMemo {
  kubeapi::PodPtr pod;
  // The requests that `pod` was built from. Only those of pods with devices can change.
  kubeapi::ResourceAmounts amounts;
};

std::size_t nodeRulesIn(const ShapeSpec& spec) {
  std::size_t rules = spec.node_selector.size();
  if (!spec.node_required) return rules;
  for (const kubeapi::NodeSelectorTerm& term : spec.node_required->terms) {
    ++rules;
    for (const auto* list : {&term.match_expressions, &term.match_fields}) {
      for (const auto& requirement : *list) rules += 1 + requirement.values.size();
    }
  }
  return rules;
}

kubeapi::ResourceList asResourceList(const kubeapi::ResourceAmounts& amounts) {
  using kubeapi::Quantity;
  static const Symbol cpu("cpu");
  static const Symbol memory("memory");
  kubeapi::ResourceList list;
  for (const auto& [name, amount] : amounts) {
    if (name == cpu) {
      list.emplace_back(name, Quantity::fromMilli(amount));
    } else if (name == memory || list.size() < kMaxArrivalResources) {
      list.emplace_back(name, Quantity::fromInteger(amount));
    }
  }
  return list;
}

kubeapi::PodPtr arrivalOf(const ShapeSpec& spec, const kubeapi::ResourceAmounts& amounts) {
  auto pod = std::make_shared<kubeapi::Pod>();
  pod->spec.containers.emplace_back().requests = asResourceList(amounts);
  if (nodeRulesIn(spec) <= kMaxArrivalRules) {
    pod->spec.node_selector = spec.node_selector;
    pod->spec.affinity.node_required = spec.node_required;
  }
  return pod;
}

}  // namespace

void RecentArrivals::add(const Shape& shape, const kubeapi::ResourceAmounts& amounts) {
  if (window_ == 0) return;
  auto& memo = shape.memo<ArrivalMemo>();
  if (shape.spec.devices && memo.amounts != amounts) memo = {nullptr, amounts};
  if (memo.pod == nullptr) memo.pod = arrivalOf(shape.spec, amounts);
  if (pods_.size() == window_) pods_.pop_front();
  pods_.push_back(memo.pod);
}

void RecentArrivals::assign(const std::vector<kubeapi::PodPtr>& pods) {
  const auto kept = static_cast<std::ptrdiff_t>(std::min(pods.size(), window_));
  pods_.assign(pods.end() - kept, pods.end());
}

}  // namespace stowage::scheduling
