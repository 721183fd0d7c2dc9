// The topology domains in which a gang may be placed: the nodes with one value of its topology
// key. Pure.
#pragma once

#include <vector>

#include "base/status.h"
#include "scheduling/cache/cluster_cache.h"

namespace stowage::scheduling {

struct TopologyDomain {
  Symbol value;
  std::vector<placement::NodeIndex> nodes;  // ascending
  std::int64_t room = 0;                    // how many pods fit, judging by resources alone
};

// Returns how many pods with these requests fit on the node, judging by resources alone.
std::int64_t roomOn(const placement::ClusterState& state, placement::NodeIndex node,
                    const placement::Requests& requests);

// Returns the domains with the least free capacity first, so that large domains stay free. If
// members are already placed, it returns only their domain, or an error if they do not share one.
base::Result<std::vector<TopologyDomain>> topologyDomains(const ClusterCache& cache,
                                                          const Gang& gang, const Symbol& key,
                                                          const placement::Requests& requests);

}  // namespace stowage::scheduling
