// Headroom guarantees spare capacity for a node failure: if the pods of a node fit on the other
// nodes before the plan, they still do afterwards. The test places the largest pod first, each on
// the first node that passes its filters. Belongs to one thread. Ownership: the layout outlives it.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "planning/search/headroom_baseline.h"
#include "planning/search/layout.h"

namespace stowage::planning {

class Headroom {
 public:
  // Measures the layout as it is now. Without `promised`, no shortage is ever reported.
  // The nodes that an `earlier` baseline leaves unprotected stay so.
  Headroom(Layout& layout, bool promised, const HeadroomBaseline& earlier = {});

  [[nodiscard]] HeadroomBaseline baseline() const;

  struct Shortage {
    NodeId lost;
    PodId pod;  // the first that finds no node
    std::size_t pods_left;
  };
  // Returns nothing if the guarantee holds for this node, or if it never did.
  std::optional<Shortage> shortageOf(NodeId lost);
  std::optional<Shortage> firstShortage(std::span<const NodeId> nodes);
  // Returns the node of `gone` that helps most for its cost if the plan keeps it. `is_large` means
  // that the pod does not fit into the gaps that moved pods leave.
  NodeId bestToKeep(const Shortage& shortage, std::span<const NodeId> gone, bool is_large);
  [[nodiscard]] std::string why(const Shortage& shortage) const;

 private:
  std::optional<Shortage> lose(NodeId lost, FailureTest test);
  NodeId firstFit(PodId pod, FailureTest test);
  [[nodiscard]] std::vector<bool> seenByFilters(const std::vector<PodId>& pods) const;
  [[nodiscard]] NodeId leastFilledPlaceOf(const Shortage& shortage);
  void take(PodId pod, NodeId node, std::int64_t sign);

  Layout& layout_;
  std::map<FailureTest, std::vector<bool>> passed_before_;  // by node
  std::vector<std::vector<std::int64_t>> free_before_;
  // The capacity, by node and resource, that lose() gives to pods without moving them in the cache.
  std::vector<std::int64_t> taken_;
};

}  // namespace stowage::planning
