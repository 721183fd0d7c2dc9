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
  std::int64_t room = 0;                    // for so many pods, by resources alone
};

// For so many pods with these requests, by resources alone.
std::int64_t roomOn(const placement::ClusterState& state, placement::NodeIndex node,
                    const placement::Requests& requests);

// The domain with the least room for pods with these requests comes first, so that large domains
// stay free. If members have nodes, there is only their domain; an error: they have no single one.
base::Result<std::vector<TopologyDomain>> topologyDomains(const ClusterCache& cache,
                                                          const Gang& gang, const Symbol& key,
                                                          const placement::Requests& requests);

}  // namespace stowage::scheduling
