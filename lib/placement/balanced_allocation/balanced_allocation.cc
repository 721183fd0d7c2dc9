#include "placement/balanced_allocation/balanced_allocation.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <vector>

#include "placement/weighted_fractions.h"

namespace stowage::placement {
namespace {

constexpr std::int64_t kMaxNodeScore = 100;

double fractionOf(std::int64_t used, std::int64_t whole) {
  return std::min(static_cast<double>(used) / static_cast<double>(whole), 1.0);
}

}  // namespace

std::int64_t evenness(std::span<const double> fractions) {
  double deviation = 0;
  if (fractions.size() == 2) {
    deviation = std::abs((fractions[0] - fractions[1]) / 2);
  } else if (fractions.size() > 2) {
    const auto count = static_cast<double>(fractions.size());
    double total = 0;
    for (const double fraction : fractions) total += fraction;
    const double mean = total / count;
    double squares = 0;
    for (const double fraction : fractions) {
      const double off = (fraction - mean) * (fraction - mean);
      squares += off;
    }
    deviation = std::sqrt(squares / count);
  }
  return static_cast<std::int64_t>((1 - deviation) * static_cast<double>(kMaxNodeScore));
}

std::int64_t balancedAllocation(const ClusterState& state, NodeIndex node, const Requests& requests,
                                std::span<const ResourceId> resources, BalanceScore score) {
  // Profiles name only a few resources, so an allocation is rarely needed.
  constexpr std::size_t kOnStack = 16;
  std::array<double, 2 * kOnStack> on_stack{};
  std::vector<double> on_heap(resources.size() > kOnStack ? 2 * resources.size() : 0);
  const std::span<double> buffer = on_heap.empty() ? std::span<double>(on_stack) : on_heap;
  const std::span<double> with = buffer.first(buffer.size() / 2);
  const std::span<double> without = buffer.last(buffer.size() / 2);
  std::size_t count = 0;
  for (const ResourceId resource : resources) {
    const std::int64_t asked = amountOf(requests, resource);
    const std::int64_t whole = state.allocatable(resource, node);
    if (resource == kPods || whole == 0 || (resource >= kFirstScalar && asked == 0)) continue;
    const std::int64_t used = state.requested(resource, node);
    with[count] = fractionOf(saturatedSum(used, asked), whole);
    without[count] = fractionOf(used, whole);
    ++count;
  }
  const std::int64_t even = evenness(with.first(count));
  if (score == BalanceScore::kEvenness) return even;
  const std::int64_t gain = even - evenness(without.first(count));
  return kMaxNodeScore / 2 + (kMaxNodeScore / 2 + gain) / 2;
}

}  // namespace stowage::placement
