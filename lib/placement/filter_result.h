// FilterResult: whether a pod of some shape may go on some node, and why not. Plain value.
#pragma once

#include <cstdint>

namespace stowage::placement {

enum class Fit : std::uint8_t {
  kFits,
  kUnschedulable,  // Removing pods may help, so preemption considers the node.
  kUnresolvable,   // Only a change of the node or of the pod can help.
};

struct FilterResult {
  // Each filter defines these bits, and uses 0 if it has only one reason. The resource filter sets
  // the bit of each missing resource, and bit 63 for all resources with higher ids.
  std::uint64_t reasons = 0;
  std::uint8_t rule = 0;  // The position of the rejecting filter in the profile.
  Fit fit = Fit::kFits;
  friend bool operator==(const FilterResult&, const FilterResult&) = default;
};

}  // namespace stowage::placement
