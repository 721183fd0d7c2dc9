// PackingTerms holds the parts of the cost of one pod on one node, in points. packing.cc has the
// formula of each.
#pragma once

namespace stowage::placement {

// A node that costs this much breaks a strict rule. The weighted terms stay below it.
inline constexpr int kLeastCostOfStrictRule = 50'000;

struct PackingTerms {
  double fragmentation = 0;
  double stranding = 0;
  double fullness = 0;
  double opening = 0;
  double demand = 0;
  double last_node = 0;
  double short_pool = 0;
  double scarce_resource = 0;
  double node_bound = 0;
  double overcommitment = 0;
  double spare = 0;
  double pinning = 0;
  double partitions = 0;
  double fallback = 0;
  double followers = 0;

  // Explanations show these four as one term.
  [[nodiscard]] double scarcity() const {
    return demand + last_node + short_pool + scarce_resource;
  }
  [[nodiscard]] double sum() const {
    return fragmentation + stranding + fullness + opening + scarcity() + node_bound +
           overcommitment + spare + pinning + partitions + fallback + followers;
  }
};

}  // namespace stowage::placement
