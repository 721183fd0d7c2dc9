// Cluster Autoscaler's status does not list the nodes of its groups, so they are found by their
// names and labels. Pure functions.
#pragma once

#include <string_view>
#include <vector>

#include "kubeapi/node.h"
#include "snapshot/autoscaler_status.h"

namespace stowage::planning {

// Removes the URL that Google Cloud puts in front, and the kind and namespace of Cluster API.
std::string_view shortGroupName(std::string_view name);

// Returns the nodes of each group, in the order of the groups. No node is in two of them.
std::vector<std::vector<kubeapi::NodePtr>> nodesOfGroups(
    const snapshot::AutoscalerStatus& status, const std::vector<kubeapi::NodePtr>& nodes);

}  // namespace stowage::planning
