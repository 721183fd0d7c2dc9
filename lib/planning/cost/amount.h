// An amount of money, such as a saving. A plain value.
#pragma once

#include "planning/cost/node_costs.h"

namespace stowage::planning {

// Nodes count by their estimated cost, because two GPU nodes can cost more than all others.
inline bool mostHaveListPrices(const Capacity& nodes) { return 2 * nodes.listed_cost > nodes.cost; }

struct Amount {
  double cost = 0;        // This is in the unit of Capacity::cost.
  double list_price = 0;  // This counts only the nodes that have a built-in price.

  Amount& operator+=(const Amount& other) {
    cost += other.cost;
    list_price += other.list_price;
    return *this;
  }

  // The share refers to the same nodes as the list price, so that the two figures agree.
  [[nodiscard]] double shareOf(const Capacity& workers) const {
    if (list_price > 0 && mostHaveListPrices(workers)) return list_price / workers.list_price;
    return workers.cost > 0 ? cost / workers.cost : 0;
  }
};

inline Amount amountOf(const Capacity& nodes) { return {nodes.cost, nodes.list_price}; }

}  // namespace stowage::planning
