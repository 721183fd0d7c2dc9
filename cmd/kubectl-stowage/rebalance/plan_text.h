// Formats the rebalancer's plan and progress as tables. The function is pure.
#pragma once

#include <span>
#include <string>

#include "cmd/kubectl-stowage/money.h"
#include "cmd/kubectl-stowage/rebalance/installed.h"
#include "rebalancing/plan.h"

namespace stowage::kubectl {

struct PlanStyle {
  bool wide = false;  // Show all rows, and every move.
  bool colours = false;
  base::WallTime now{};
  PriceUnit unit = {};  // If the prices are hourly, costs are shown for a month.
};

std::string planText(const rebalancing::Plan& plan, std::span<const NodeProgress> progress,
                     const PlanStyle& style);

}  // namespace stowage::kubectl
