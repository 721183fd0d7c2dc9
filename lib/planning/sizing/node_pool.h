// Finds the groups of workers that can be replaced as a whole. Pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "planning/cost/saving.h"

namespace stowage::planning {

// Workers of one pool and size that look alike to every pod, apart from their names and zones.
struct NodePool {
  std::string name;
  std::vector<std::size_t> positions;  // among the nodes of the scope
  std::vector<kubeapi::NodePtr> nodes;
  std::vector<kubeapi::PodPtr> pods;      // those that would move to the new nodes
  std::vector<kubeapi::PodPtr> daemons;   // DaemonSet and static pods, including pending ones
  std::vector<kubeapi::PodPtr> finished;  // pods of Jobs and the like, which may run again
  Capacity capacity;
  bool has_price = true;  // the user has given one for each node
  bool has_several_types = false;
  bool has_volumes = false;
  bool volumes_select_series = false;  // their affinity has a label that depends on the type
  std::string why_left_alone;          // empty if the pool can be resized

  [[nodiscard]] bool hasListPrice() const { return capacity.listed_nodes == capacity.nodes; }
  // Converts a cost of this pool's nodes, or of their replacements. Returns 0 without list prices.
  [[nodiscard]] double listPriceOf(double cost) const {
    return hasListPrice() && capacity.cost > 0 ? capacity.list_price * cost / capacity.cost : 0;
  }
};

// Groups the workers by their pool label, or else by type, and splits a group where its nodes
// differ. The most expensive comes first.
std::vector<NodePool> nodePoolsOf(const SavingScope& scope);

}  // namespace stowage::planning
