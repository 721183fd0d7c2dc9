// Pure functions that choose the sets of nodes (domains) on which a gang is tried, and check them
// against its minResources.
#pragma once

#include <string>
#include <vector>

#include "scheduling/algorithm/gangs/gang_room.h"
#include "scheduling/algorithm/gangs/member_trial.h"
#include "scheduling/algorithm/gangs/topology_domains.h"

namespace stowage::scheduling {

// Returns the domains of the gang's topology key. Without a key, the first domain has an empty node
// list, which means all nodes. The domains of the members' required pod affinity follow, because
// the first member's node fixes that domain for all others.
base::Result<std::vector<TopologyDomain>> domainsToTry(const ClusterCache& cache,
                                                       ProfileRunner& profile, const Gang& gang,
                                                       std::span<const GangMember> members);
std::string whyNoDomain(const Gang& gang);

// Drops the domains that would lack minResources even if the pods that `most` selects were gone.
// Domains with enough free capacity come first. Returns a message if no domain is left.
std::string keepDomainsWithMinResources(const ClusterView& view, const Gang& gang,
                                        GangRoom::Without most,
                                        std::vector<TopologyDomain>& domains);
// Returns why minResources exceeds a ResourceQuota, or "". The future pods of other gangs that have
// started and reserve capacity count as used quota.
std::string whyMinResourcesOverQuota(const ClusterView& view, const Gang& gang);

}  // namespace stowage::scheduling
