// The rebalancer's plan and progress as tables for people. Pure.
#pragma once

#include <span>
#include <string>

#include "cmd/kubectl-stowage/money.h"
#include "cmd/kubectl-stowage/rebalance/installed.h"
#include "rebalancing/plan.h"

namespace stowage::kubectl {

struct PlanStyle {
  bool wide = false;  // all rows, and each move
  bool colours = false;
  base::WallTime now{};
  PriceUnit unit = {};  // if it is hourly, costs are shown for a month
};

std::string planText(const rebalancing::Plan& plan, std::span<const NodeProgress> progress,
                     const PlanStyle& style);

}  // namespace stowage::kubectl
