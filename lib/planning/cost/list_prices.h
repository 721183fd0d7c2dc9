// The built-in list prices of nodes. They only express a saving in money: plans are made with the
// scheduler's prices. Pure functions.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "conventions/machine_types.h"
#include "planning/cost/node_costs.h"

namespace stowage::planning {

// If the user has given prices, no node gets a list price, because the two cannot be compared.
inline bool hasUserPrices(const scheduling::PriceArgs& prices) {
  return prices.listsPrices() || prices.resources.contains("cpu");
}

// Returns nullopt if the table lacks the node's type, or the node does not have that type's size.
std::optional<conventions::MachineType> machineTypeOf(const kubeapi::Node& node);

// In US dollars for an hour, after automatic discounts. Returns 0 for an unknown type, and for
// spot, prepaid, Windows and GPU nodes, whose price the type does not tell.
double listPriceOf(const kubeapi::Node& node);

// Says where the list prices of the workers apply, such as "AWS us-east-1". Empty if none has one.
std::string listPriceRegionsOf(std::span<const PricedNode> nodes);

}  // namespace stowage::planning
