#include "placement/packing/typical_pods.h"

#include <algorithm>
#include <span>
#include <utility>

namespace stowage::placement {
namespace {

// Only this many resources of a pod count, so that a pod that names thousands takes no longer than
// others. The standard resources come first.
constexpr std::size_t kMaxAmounts = 16;

std::uint64_t mixed(std::uint64_t hash, std::uint64_t value) {
  hash = (hash ^ value) * 0xff51afd7ed558ccdULL;
  return hash ^ (hash >> 32);
}

bool isBefore(const TypicalPod& a, const TypicalPod& b) {
  if (a.share != b.share) return a.share > b.share;
  return std::ranges::lexicographical_compare(a.amounts, b.amounts, {}, &Amount::value,
                                              &Amount::value) ||
         (a.amounts == b.amounts && a.nodes_key < b.nodes_key);
}

}  // namespace

TypicalPods::~TypicalPods() {
  while (!arrivals_.empty()) forgetOldest();
}

// Hash collisions are ignored, because the result is only an estimate.
TypicalPods::Shapes::iterator TypicalPods::count(Shapes& shapes, const Requests& requests,
                                                 const NodeSelection& selection) {
  const auto amounts =
      std::span(requests.amounts).first(std::min(requests.amounts.size(), kMaxAmounts));
  std::uint64_t hash = mixed(1, selection.key);
  for (const Amount& amount : amounts)
    hash = mixed(mixed(hash, amount.resource), static_cast<std::uint64_t>(amount.value));
  const auto [found, is_new] = shapes.try_emplace(hash);
  Shape& shape = found->second;
  if (is_new) {
    shape.amounts.assign(amounts.begin(), amounts.end());
    shape.nodes_key = selection.key;
    if (selection.key != 0) shape.nodes = selection.nodes();
  }
  ++shape.pods;
  return found;
}

void TypicalPods::arrived(const Requests& requests, const NodeSelection& selection) {
  const auto& [hash, shape] = *count(shapes_, requests, selection);
  if (shape.pods == 1) {
    for (const Amount& amount : shape.amounts)
      state_.acquireResource(state_.resourceName(amount.resource));
  }
  arrivals_.push_back(hash);
  if (arrivals_.size() > window_) forgetOldest();
}

void TypicalPods::forgetOldest() {
  const auto oldest = shapes_.find(arrivals_.front());
  arrivals_.pop_front();
  if (--oldest->second.pods > 0) return;
  for (const Amount& amount : oldest->second.amounts) state_.releaseResource(amount.resource);
  shapes_.erase(oldest);
}

std::vector<TypicalPod> TypicalPods::estimate(const ClusterFacts& facts) const {
  Shapes all = shapes_;
  std::size_t pods = arrivals_.size();
  facts.visitWorkloadPods([&](const Requests& requests, const NodeSelection& selection) {
    count(all, requests, selection);
    ++pods;
  });
  std::vector<TypicalPod> typical;
  typical.reserve(all.size());
  for (auto& [hash, shape] : all) {
    typical.push_back({std::move(shape.amounts), shape.nodes_key, std::move(shape.nodes),
                       static_cast<double>(shape.pods) / static_cast<double>(pods)});
  }
  std::ranges::sort(typical, isBefore);
  return typical;
}

}  // namespace stowage::placement
