// The pools that an autoscaler or the platform does not shrink below a minimum size. Pure
// functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "snapshot/snapshot.h"

namespace stowage::planning {

struct PoolMinimum {
  std::string pool;  // as messages name it: "node group workers"
  std::size_t size = 0;
  std::vector<kubeapi::NodePtr> nodes = {};  // It is empty if the pool's nodes were not found.
};

// A node can be in two of them, because Cluster Autoscaler also scales the system pools of AKS.
std::vector<PoolMinimum> poolMinimums(const snapshot::Snapshot& snapshot);

// Says which minimum sizes of Cluster Autoscaler are outdated, or could not be matched to nodes.
std::vector<std::string> poolMinimumNotes(const snapshot::Snapshot& snapshot);

}  // namespace stowage::planning
