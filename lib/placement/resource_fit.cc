#include "placement/resource_fit.h"

#include <algorithm>
#include <limits>

namespace stowage::placement {
namespace {

constexpr ResourceId kLastOwnBit = 62;

std::uint64_t reasonBit(ResourceId resource) {
  return std::uint64_t{1} << (resource <= kLastOwnBit ? resource : kLastOwnBit + 1);
}

template <typename Free>
FilterResult fitInto(const ClusterState& state, NodeIndex node, const Requests& requests,
                     std::uint8_t rule, const Free& free) {
  std::uint64_t reasons = 0;
  bool beyond_allocatable = false;
  // kube-scheduler always treats the pod limit as resolvable by preemption.
  if (free(kPods) < 1) reasons |= reasonBit(kPods);
  for (const Amount& amount : requests.amounts) {
    if (amount.value <= free(amount.resource) || amount.value <= 0) continue;
    reasons |= reasonBit(amount.resource);
    beyond_allocatable |= amount.value > state.allocatable(amount.resource, node);
  }
  if (reasons == 0) return FilterResult{};
  return FilterResult{.reasons = reasons,
                      .rule = rule,
                      .fit = beyond_allocatable ? Fit::kUnresolvable : Fit::kUnschedulable};
}

}  // namespace

FilterResult resourceFit(const ClusterState& state, NodeIndex node, const Requests& requests,
                         std::uint8_t rule) {
  return fitInto(state, node, requests, rule,
                 [&](ResourceId resource) { return state.free(resource, node); });
}

FilterResult resourceFitIfFreed(const ClusterState& state, NodeIndex node, const Requests& requests,
                                std::uint8_t rule, std::span<const Amount> freed) {
  return fitInto(state, node, requests, rule, [&](ResourceId resource) {
    std::int64_t free = state.free(resource, node);
    for (const Amount& amount : freed) {
      // Cap the result, as ClusterState does with its sums.
      if (amount.resource == resource && __builtin_add_overflow(free, amount.value, &free)) {
        free = std::numeric_limits<std::int64_t>::max();
      }
    }
    return free;
  });
}

}  // namespace stowage::placement
