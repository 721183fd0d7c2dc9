#include "placement/packing/opening.h"

#include <algorithm>

namespace stowage::placement {
namespace {

using Amounts = ResourceScale::Amounts;

// Pods are expected to request this much more than they do now. It bounds the free room that is
// opened in advance.
constexpr double kExpectedGrowth = 0.1;
// The share of the next pods that are like the one at hand, such as its replicas.
constexpr double kShareAlike = 0.4;
// Of a node's worth: what a pod without requests counts for.
constexpr double kLeastUse = 1e-4;
constexpr double kMostRelativePrice = 1e6;

}  // namespace

void Opening::renew(std::span<const NodeUsage::Node> nodes) {
  expected_ = {};
  cheapest_ = {};
  double plain_room = 0;
  double plain_requested = 0;
  double most_room = 0;
  for (const NodeUsage::Node& node : nodes) {
    if (!node.present) continue;
    const NodeClass of = node.node_class;
    const double room = usable(node.free, scale_.meanPod(of));
    if (node.in_use) {
      const double requested = scale_.worth(node.allocatable) - scale_.worth(node.free);
      expected_[of] += kExpectedGrowth * requested - room;
      if (of == kPlain) {
        plain_room += room;
        plain_requested += requested;
        most_room = std::max(most_room, room);
      }
    } else if (!node.tainted && node.price > 0) {
      const double price = node.price / (room > 0 ? room : scale_.worth(node.allocatable));
      if (cheapest_[of] == 0 || price < cheapest_[of]) cheapest_[of] = price;
    }
  }
  // A growing cluster fills two nodes at a time, because replicas do not share one.
  const double gaps = std::max(plain_room - 2 * most_room, 0.0);
  slack_ = plain_requested > 0 ? gaps / plain_requested : 0;
}

// The worth of as many such pods as fit, less half a pod for what the last one leaves over.
double Opening::usable(const Amounts& free, const Amounts& pod) const {
  double copies = free[ResourceScale::kPodsAt];
  for (std::size_t r = 0; r < scale_.resources().size(); ++r) {
    // Pods that request an extended resource that the node lacks go to other nodes.
    const bool limits = pod[r] > 0 && (r < ResourceScale::kPodsAt || free[r] > 0);
    if (limits) copies = std::min(copies, free[r] / pod[r]);
  }
  return std::max(copies - 0.5, 0.0) * scale_.worth(pod);
}

double Opening::relativePrice(const NodeUsage::Node& node, const Amounts& pod) const {
  const double own = scale_.worth(pod);
  Amounts next = scale_.meanPod(scale_.classOf(pod));
  if (own > 0) {
    const double to_mean = scale_.worth(next) / own;
    for (std::size_t r = 0; r < scale_.resources().size(); ++r) {
      if (r != ResourceScale::kPodsAt) next[r] += kShareAlike * (to_mean * pod[r] - next[r]);
    }
  }
  const double whole = scale_.worth(node.allocatable);
  if (whole <= 0) return 1;
  // A node of the wrong shape is dear even while little of it is needed.
  const double usable_share = (own + usable(scale_.without(node.free, pod), next)) / whole;
  const double needed = std::min(own + std::max(expected_[node.node_class], 0.0), whole);
  const double used = std::max(usable_share * needed, kLeastUse * scale_.meanWorth());
  const double cheapest = cheapest_[node.node_class];
  if (used <= 0) return 1;
  return std::clamp(node.price / used / (cheapest > 0 ? cheapest : 1), 1.0, kMostRelativePrice);
}

}  // namespace stowage::placement
