// Counts the failure domains in which a member's pod may run. The Spread condition uses this number
// to distinguish a shard that could be spread further from a shard that the user has restricted to
// fewer domains.
#pragma once

#include <functional>

#include "cmd/operator/domain_counts.h"
#include "statefulgroup/observed.h"

namespace stowage::operator_cmd {

// The returned function caches its counts. Use it for only one reconcile, and from one thread.
statefulgroup::UsableDomains usableDomainsOf(std::function<DomainCounts::Nodes()> nodes);

}  // namespace stowage::operator_cmd
