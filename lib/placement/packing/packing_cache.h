// PackingCache keeps intermediate results of the score, so that scoring thousands of nodes does not
// repeat the same work. It never changes a result. Single-threaded.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "placement/packing/packing_snapshot.h"
#include "placement/packing/packing_terms.h"

namespace stowage::placement {

// A pod's requests, converted to the resources of the snapshot's scale.
struct ScaledPod {
  Requests requests;
  ResourceScale::Amounts amounts{};
  NodeClass pod_class = kPlain;
  bool best_effort = false;  // The pod requests neither CPU nor memory.
};

class PackingCache {
 public:
  // `snapshot` must outlive the cache.
  explicit PackingCache(const PackingSnapshot& snapshot) : snapshot_(snapshot) {}

  // Sets the pod that the following calls are about.
  const ScaledPod& setPod(const Requests& requests);

  // Returns `compute()`, or its earlier result for an equal empty node. Most clusters have only a
  // few kinds of empty nodes.
  template <typename Compute>
  PackingTerms fitOn(NodeIndex index, const NodeUsage::Node& node, const Compute& compute) {
    if (node.empty_kind >= fits_.size() || snapshot_.fragmentation().hasPartlyUsedDevice(index))
      return compute();
    // Only the fragmentation depends on the node's labels.
    const std::uint64_t excluded =
        snapshot_.weights().fragmentation > 0 ? snapshot_.scarcity().at(index).excluded_shapes : 0;
    // Kinds that exclude the same shapes never share an entry, so the entry need not name its kind.
    KnownFit& known = fits_[(node.empty_kind + excluded % kHashPrime) % fits_.size()];
    if (known.pod_number != pod_number_ || known.excluded_shapes != excluded)
      known = {pod_number_, excluded, compute()};
    return known.terms;
  }

  // Returns the fragmentation of a node without the pod. `free` must describe that node.
  double fragmentationOf(NodeIndex index, const Fragmentation::Free& free);

 private:
  static constexpr std::uint64_t kHashPrime = 61;

  struct KnownFit {
    std::uint64_t pod_number = 0;
    std::uint64_t excluded_shapes = 0;
    PackingTerms terms;
  };
  struct KnownFragmentation {
    std::uint64_t node_version = 0;
    std::uint64_t generation = 0;
    double value = 0;
  };

  const PackingSnapshot& snapshot_;
  ScaledPod pod_;
  std::uint64_t pod_number_ = 0;      // It increases whenever `pod_` changes.
  std::uint64_t pod_generation_ = 0;  // The generation of the snapshot that `pod_` was scaled by.
  std::array<KnownFit, NodeUsage::kMaxKinds> fits_{};
  std::vector<KnownFragmentation> fragmentation_by_node_;
};

}  // namespace stowage::placement
