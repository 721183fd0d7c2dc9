// Converts the costs in a rebalancing plan to the prices of the user's price list. The steps of the
// plan do not change, because the scheduler chooses them with its own prices. The functions are
// pure.
#pragma once

#include "planning/cost/node_prices.h"
#include "rebalancing/plan.h"
#include "snapshot/snapshot.h"

namespace stowage::kubectl {

// Replaces the costs in the plan. A node that no longer exists costs 0, and a note names the nodes
// without a price.
void reprice(rebalancing::Plan& plan, const planning::NodePrices& prices,
             const snapshot::Snapshot& snapshot);

// Replaces the prices of the profiles.
void usePrices(const planning::NodePrices& prices, std::vector<config::Profile>& profiles);

}  // namespace stowage::kubectl
