// Counts the failure domains in which a member's pod may run. The condition Spread needs that
// number to tell a shard that could be spread from one that the user has confined.
#pragma once

#include <functional>

#include "cmd/operator/domain_counts.h"
#include "statefulgroup/observed.h"

namespace stowage::operator_cmd {

// The result keeps its counts, so it belongs to one reconcile and is not thread safe.
statefulgroup::UsableDomains usableDomainsOf(std::function<DomainCounts::Nodes()> nodes);

}  // namespace stowage::operator_cmd
