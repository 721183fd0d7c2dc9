// Which sets of nodes a gang is tried on, and whether they have its minResources. Pure.
#pragma once

#include <string>
#include <vector>

#include "scheduling/algorithm/gangs/gang_room.h"
#include "scheduling/algorithm/gangs/member_trial.h"
#include "scheduling/algorithm/gangs/topology_domains.h"

namespace stowage::scheduling {

// The domains of the topology key. Without one: all nodes (a domain without nodes), and then the
// domains of the members' required pod affinity, since the first member chooses one for all.
base::Result<std::vector<TopologyDomain>> domainsToTry(const ClusterCache& cache,
                                                       ProfileRunner& profile, const Gang& gang,
                                                       std::span<const GangMember> members);
std::string whyNoDomain(const Gang& gang);

// Drops the domains that lack minResources even without `most` pods. Those that have it free come
// first. Returns why none is left, if so.
std::string keepDomainsWithMinResources(const ClusterView& view, const Gang& gang,
                                        GangRoom::Without most,
                                        std::vector<TopologyDomain>& domains);
// The later pods of the gangs that hold room for minResources count as used.
std::string whyMinResourcesOverQuota(const ClusterView& view, const Gang& gang);

}  // namespace stowage::scheduling
