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

// Allocatable on some nodes.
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
  bool has_price = false;           // else its cost follows from its size
  std::optional<Cause> stays = {};  // whatever runs on it

  [[nodiscard]] bool isWorker() const { return !stays || !isNotAWorker(*stays); }
};
// In the order of the nodes. So are the loads below.
std::vector<PricedNode> pricedNodes(const snapshot::ClusterObjects& objects,
                                    const scheduling::PriceArgs& prices);

// Of the workers that are in use, or that are not.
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
