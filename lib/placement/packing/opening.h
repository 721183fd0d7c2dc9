// Opening: what an empty node costs for the part of it that pods will use. DaemonSets, the limit of
// pods and another ratio of cpu to memory than the pods' make that part smaller. So does free room
// on the nodes in use, which the next pods fill first: then the smallest node is the cheapest.
// A snapshot. Single-threaded.
#pragma once

#include <array>
#include <span>

#include "placement/packing/node_usage.h"
#include "placement/packing/resource_scale.h"

namespace stowage::placement {

class Opening {
 public:
  // `scale` outlives it.
  explicit Opening(const ResourceScale& scale) : scale_(scale) {}

  void renew(std::span<const NodeUsage::Node> nodes);
  // As a multiple of the price of the cheapest empty node, when mean pods fill that; at least 1.
  [[nodiscard]] double relativePrice(const NodeUsage::Node& node,
                                     const ResourceScale::Amounts& pod) const;

  // The free capacity that mean pods can use on plain nodes in use, as a share of the requests. It
  // is large after many pods have left.
  [[nodiscard]] double slack() const { return slack_; }

 private:
  [[nodiscard]] double usable(const ResourceScale::Amounts& free,
                              const ResourceScale::Amounts& pod) const;

  const ResourceScale& scale_;
  std::array<double, kNodeClasses> expected_{};  // worth of the next pods that need new nodes
  std::array<double, kNodeClasses> cheapest_{};  // price of a unit of worth
  double slack_ = 0;
};

}  // namespace stowage::placement
