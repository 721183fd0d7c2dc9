#include "cmd/kubectl-stowage/rebalance/plan_prices.h"

#include <algorithm>
#include <unordered_map>

#include "planning/cost/saving.h"
#include "scheduling/plugins/packing/packing_args.h"
#include "shell/command.h"

namespace stowage::kubectl {

void reprice(rebalancing::Plan& plan, const planning::NodePrices& prices,
             const snapshot::Snapshot& snapshot) {
  const planning::SavingScope scope(snapshot, {.node_prices = prices});
  std::unordered_map<base::Symbol, double> costs;
  for (const planning::PricedNode& node : scope.today().nodes)
    costs[node.name] = node.capacity.cost;
  plan.freed_cost = 0;
  for (auto& step : plan.steps) {
    step.cost = costs[step.node];
    plan.freed_cost += step.cost;
  }
  for (auto& earlier : plan.earlier) earlier.step.cost = costs[earlier.step.node];
  plan.worker_cost = scope.today().workers.cost;
  for (const auto& kept : plan.kept) {
    // worker_cost must exclude nodes that are draining or not selected. SavingScope includes them,
    // so subtract their cost.
    for (const auto cause : {planning::Cause::kNotSelected, planning::Cause::kDraining}) {
      if (kept.cause == causeText(cause).name) plan.worker_cost -= costs[kept.node];
    }
  }
  const planning::SavingScope as_planned(snapshot, {});
  std::erase_if(plan.notes, [&](const std::string& note) {
    return std::ranges::count(as_planned.priceNotes(), note) +
               std::ranges::count(scope.priceNotes(), note) >
           0;
  });
  plan.notes.insert(plan.notes.end(), scope.priceNotes().begin(), scope.priceNotes().end());
  const auto cost = [](const planning::PricedNode& node) { return node.capacity.cost; };
  if (!std::ranges::equal(scope.today().nodes, as_planned.today().nodes, {}, cost, cost)) {
    plan.notes.emplace_back(
        "the rebalancer chooses nodes by the prices in its configuration. To get yours as chart "
        "values, run: " +
        shell::kubectl("stowage simulate --price-values --prices FILE").text());
  }
}

void usePrices(const planning::NodePrices& prices, std::vector<config::Profile>& profiles) {
  for (config::Profile& profile : profiles) {
    scheduling::PriceArgs& args = profile.args.edit<scheduling::PackingArgs>().prices;
    args.nodes = prices.hourly;
    args.instance_types.clear();
  }
}

}  // namespace stowage::kubectl
