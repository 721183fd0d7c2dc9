// These functions classify the addition or update of a node for the event handlers.
#pragma once

#include <string_view>

#include "scheduling/framework/cluster_event.h"
#include "scheduling/state/context.h"

namespace stowage::scheduling {

// Returns kAdd for a new node, and otherwise one flag for each changed property that filters read.
ActionType actionsOf(const ClusterCache::NodeChange& change);

// Returns whether DaemonSets that did not select or tolerate the node may do so now. Uncordoning
// does not count, because all DaemonSets tolerate a cordon.
bool opensToDaemons(const Context& context, const ClusterCache::NodeChange& change);

// Returns the value of the metric label `event`. If several properties have changed, it names only
// one, whereas kube-scheduler counts the update under each.
std::string_view nodeLabelOf(ActionType actions);

}  // namespace stowage::scheduling
