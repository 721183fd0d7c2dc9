// What the nodes of a cluster offer and cost, alone and by node pool. Plain values and pure
// functions.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "planning/cost/node_loads.h"
#include "planning/rules/disruption_rules.h"
#include "scheduling/plugins/packing/prices.h"

namespace stowage::planning {

// The total allocatable resources and cost of a set of nodes.
struct Capacity {
  std::size_t nodes = 0;
  double cores = 0;
  double memory_gib = 0;
  double gpus = 0;
  double cost = 0;  // by scheduling::Prices
  // The sum of listPriceOf() the nodes, and the number of nodes that have such a price. Both are 0
  // if the user has given any prices.
  double list_price = 0;
  std::size_t listed_nodes = 0;
  double listed_cost = 0;  // The part of `cost` that those nodes account for.

  Capacity& operator+=(const Capacity& other);
};

// Compares costs. Sums of equal costs count as equal although their rounding differs.
inline bool savesMore(const Capacity& one, const Capacity& other) {
  return one.cost > other.cost * (1 + 1e-9);
}

struct PricedNode {
  Symbol name;
  std::string pool;  // empty: no label names one
  std::string type;  // its instance type, else its size: "16 cores, 64 GiB"
  Capacity capacity;
  bool has_price = false;           // If false, the cost is estimated from the size.
  std::optional<Cause> stays = {};  // Why the node must stay, regardless of its pods.

  [[nodiscard]] bool isWorker() const { return !stays || !isNotAWorker(*stays); }
};
// The result is in the order of the nodes, which the `loads` parameters below must also have.
std::vector<PricedNode> pricedNodes(const snapshot::ClusterObjects& objects,
                                    const scheduling::PriceArgs& prices);

// Adds up either the workers that are in use or those that are not.
Capacity capacityOf(std::span<const PricedNode> nodes, std::span<const NodeLoad> loads,
                    bool in_use);

// The workers of one pool and type.
struct Pool {
  std::string name;
  std::string type;
  Capacity all;
  Capacity freed;
  std::vector<std::size_t> nodes;  // their positions
};
// The most expensive comes first.
std::vector<Pool> poolsOf(std::span<const PricedNode> nodes, std::span<const NodeLoad> loads);

}  // namespace stowage::planning
