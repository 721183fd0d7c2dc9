// Sums of what the members of a gang request, by resource name. Pure.
#pragma once

#include <cstdint>
#include <map>

#include "scheduling/cache/cluster_cache.h"

namespace stowage::scheduling {

// No entry is zero or negative.
using Amounts = std::map<Symbol, std::int64_t>;

void add(Amounts& sum, const Amounts& more);
void subtract(Amounts& sum, const Amounts& less);
std::int64_t amountIn(const Amounts& amounts, const Symbol& name);
Amounts requestsOf(const kubeapi::Pod& pod);
// Returns minResources without the entries that apply only to quotas, such as "limits.cpu".
Amounts minResourcesOf(const Gang& gang);
// The members that are bound or assumed.
std::vector<kubeapi::PodPtr> placedMembers(const ClusterCache& cache, const Gang& gang);
// Returns the lowest priority of any member. The gang must have members.
std::int32_t priorityOf(const Gang& gang);
kubeapi::Quantity quantityOf(const Symbol& name, std::int64_t amount);
// Returns the free amount of the resource on the node, or zero if no node has such a resource.
std::int64_t freeOn(const placement::ClusterState& state, placement::NodeIndex node,
                    const Symbol& name);

}  // namespace stowage::scheduling
