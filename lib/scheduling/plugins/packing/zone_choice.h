// If a pod needs an empty node anyway, this code chooses the zone, so that later replicas find
// capacity in several zones, however the names of the nodes sort. Single-threaded.
#pragma once

#include <span>

#include "placement/filter_result.h"
#include "placement/packing/packing_snapshot.h"
#include "placement/selection/selection.h"
#include "scheduling/cache/peers/node_topology.h"
#include "scheduling/plugins/packing/replica_exposure.h"

namespace stowage::scheduling {

struct ZoneChoice {
  placement::ScoredNode best;                        // the empty node that the scores selected
  std::span<const placement::ScoredNode> equals;     // The nodes with the same total score.
  std::span<const placement::FilterResult> results;  // The pod's filter results, indexed by node.
  const ReplicaExposure& exposure;
};

// Returns whether both nodes are in use with equal points, or both are empty with about equal
// points and prices.
bool costsTheSame(const placement::ScoredNode& node, const placement::ScoredNode& best,
                  placement::PackingSnapshot& snapshot);

// Returns an empty node with the price of `best`. It prefers the zone whose loss would harm the
// pod's workload least, then the zone with the least free capacity on nodes in use, and then the
// zone with the fewest such nodes.
placement::NodeIndex chooseZone(const ZoneChoice& choice, const KeyDomains& zones,
                                placement::PackingSnapshot& snapshot);

}  // namespace stowage::scheduling
