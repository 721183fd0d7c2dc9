// What an action does to the nodes of a cluster. Drains and resizes are both described in this way,
// so that the same rules judge them. A plain value.
#pragma once

#include <vector>

#include "kubeapi/node.h"
#include "kubeapi/pod.h"

namespace stowage::planning {

struct NodeChange {
  // A node that gets pods. If it is new, the pods include those of its DaemonSets.
  struct Target {
    kubeapi::NodePtr node;
    std::vector<kubeapi::PodPtr> pods = {};
  };

  std::vector<base::Symbol> removed = {};  // These nodes are drained first.
  std::vector<Target> targets = {};
  bool creates_pool = false;
  bool evicts_one_by_one = false;  // A drain instead evicts all pods of a node at once.
  // The search for the action has found these two.
  bool overloads = false;
  bool gives_up_failover = false;

  NodeChange& operator+=(const NodeChange& other) {
    removed.insert(removed.end(), other.removed.begin(), other.removed.end());
    targets.insert(targets.end(), other.targets.begin(), other.targets.end());
    creates_pool |= other.creates_pool;
    overloads |= other.overloads;
    gives_up_failover |= other.gives_up_failover;
    return *this;
  }
};

}  // namespace stowage::planning
