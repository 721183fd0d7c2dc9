#include "planning/questions/actions.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

namespace stowage::planning {
namespace {

constexpr std::size_t kMaxBestActions = 3;

Risk riskOfChange(Change change, const NextStep& plan) {
  switch (change) {
    case Change::kStartFirst:
    case Change::kPreferences:
    case Change::kCriticalPods:
      return Risk::kNone;
    case Change::kHeadroom:
    case Change::kZones:
      return Risk::kFailover;
    case Change::kEmptyDirData:
      return plan.losesEmptyDirData() ? Risk::kEmptyDirData : Risk::kNone;
    case Change::kHostPathData:
      return Risk::kHostPathData;
    default:
      return Risk::kInterruption;
  }
}

Action actionOfPlan(Action::Kind kind, const NextStep& plan, const SavingOptions& options) {
  Action action{.kind = kind,
                .saved = amountOf(plan.freed),
                .risk = plan.overloads_cpu ? Risk::kOverload : Risk::kNone,
                .needs_stowage = kind == Action::Kind::kRebalance || options.start_first,
                .plan = plan};
  for (const Change change : plan.changes) {
    action.risk = std::max(action.risk, riskOfChange(change, plan));
    action.needs_stowage |= change == Change::kStartFirst;
  }
  // An annotation can permit this loss, but the user may not know about it.
  const auto is_in_host_path = [](const PlannedLoss& each) { return each.loss >= Loss::kHostPath; };
  if (!options.accepted.everywhere.contains(Loss::kHostPath) &&
      std::ranges::any_of(plan.losses, is_in_host_path))
    action.risk = Risk::kHostPathData;
  return action;
}

// Applies the rules of plans, so that resizing does not look safer than a drain of the same nodes.
std::set<std::string> guardedWorkloadsOf(const PoolSizing& pool, const SavingScope& scope) {
  const std::vector<Symbol>& removed = pool.recommended->removed_nodes;
  const std::vector<Symbol>& drained = removed.empty() ? pool.nodes : removed;
  std::set<std::string> workloads;
  for (const kubeapi::PodPtr& pod : scope.snapshot().objects.all<kubeapi::Pod>()) {
    if (!snapshot::isActive(*pod) || std::ranges::count(drained, pod->spec.node_name) == 0 ||
        scope.stays(*pod))
      continue;
    const auto blocker = scope.rules().whyStays(pod);
    if (!blocker || snapshot::isControlledBy(*pod, "Job")) continue;
    const std::string name = snapshot::workloadNameOf(*pod);
    // The other replicas of such a pod are not ready.
    const bool is_last_ready = blocker->cause == Cause::kOnlyReplica &&
                               std::ranges::count(pool.recommended->outage_workloads, name) == 0;
    if (is_last_ready || blocker->cause == Cause::kBudget || blocker->cause == Cause::kOptOut ||
        blocker->cause == Cause::kOtherController)
      workloads.insert(name);
  }
  return workloads;
}

Risk riskOfResizing(const PoolSizing& pool, const SavingScope& scope) {
  const Recommendation& next = *pool.recommended;
  const AcceptedLosses& accepted = scope.options().accepted;
  if (!next.host_path_workloads.empty() && !accepted.everywhere.contains(Loss::kHostPath))
    return Risk::kHostPathData;
  if (next.overloads_memory) return Risk::kOverload;
  if (!next.empty_dir_workloads.empty() && !accepted.everywhere.contains(Loss::kEmptyDir))
    return Risk::kEmptyDirData;
  if ((!next.outage_workloads.empty() && !accepted.outage_namespaces.contains(kAllNamespaces)) ||
      (next.interrupted_pods > 0 && !accepted.everywhere.contains(Loss::kProgress)) ||
      !guardedWorkloadsOf(pool, scope).empty())
    return Risk::kInterruption;
  return Risk::kNone;
}

// Each level of risk gets an action, so that a pool with a database does not hide the safe saving
// of another pool.
void addResizingActions(const RightSizing& sizing, const SavingScope& scope,
                        std::vector<Action>& actions) {
  std::map<Risk, std::vector<std::size_t>> by_risk;
  for (std::size_t i = 0; i < sizing.pools.size(); ++i) {
    if (sizing.pools[i].recommended) by_risk[riskOfResizing(sizing.pools[i], scope)].push_back(i);
  }
  Action action{.kind = Action::Kind::kResize};
  for (const auto& [risk, pools] : by_risk) {
    action.risk = risk;
    for (const std::size_t i : pools) {
      const PoolSizing& pool = sizing.pools[i];
      action.pools.push_back(i);
      action.saved += savingBetween(pool.current, pool.recommended->shape);
      action.needs_stowage |= !pool.recommended->fits_with_kube_scheduler;
      action.guarded_workloads.merge(guardedWorkloadsOf(pool, scope));
    }
    actions.push_back(action);
  }
}

// Compares the figures that the user sees. They are rounded, so that sums of equal prices are
// equal.
bool hasLargerSaving(const Action& one, const Action& other, const Capacity& workers) {
  const auto key = [&](const Amount& saved) {
    return std::pair(mostHaveListPrices(workers) && saved.list_price > 0,
                     std::round(1e6 * saved.shareOf(workers)));
  };
  return key(one.saved) > key(other.saved);
}

}  // namespace

Amount savingBetween(const PoolShape& today, const PoolShape& next) {
  const bool both_are_listed = today.list_price > 0 && next.list_price > 0;
  return {today.cost - next.cost, both_are_listed ? today.list_price - next.list_price : 0};
}

std::vector<Action> rankActions(const ActionSources& sources) {
  const SavingOptions& options = sources.scope.options();
  const Saving& plan = sources.plan;
  std::vector<Action> actions;
  if (plan.freed.nodes > 0) {
    const NextStep unchanged{.freed = plan.freed,
                             .losses = plan.losses,
                             .overloads_cpu = plan.overloads_cpu,
                             .after = plan.after};
    actions.push_back(actionOfPlan(Action::Kind::kDrain, unchanged, options));
  }
  for (const NextStep& step : sources.next_steps.smallest)
    actions.push_back(actionOfPlan(Action::Kind::kDrain, step, options));
  if (const auto& step = sources.next_steps.harmless)
    actions.push_back(actionOfPlan(Action::Kind::kDrain, *step, options));
  if (sources.rebalancer != nullptr && savesMore(sources.rebalancer->freed, plan.freed))
    actions.push_back(actionOfPlan(Action::Kind::kRebalance, *sources.rebalancer, options));
  if (sources.sizing != nullptr) addResizingActions(*sources.sizing, sources.scope, actions);
  std::ranges::stable_sort(actions, [&](const Action& one, const Action& other) {
    return one.risk != other.risk ? one.risk < other.risk
                                  : hasLargerSaving(one, other, plan.workers);
  });
  return actions;
}

std::vector<Action> bestActions(const std::vector<Action>& ranked, const Capacity& workers) {
  std::vector<Action> best;
  for (const Action& action : ranked) {
    if (action.risk == Risk::kOverload && !best.empty()) continue;
    const auto has_advantage_over = [&](const Action& earlier) {
      return hasLargerSaving(action, earlier, workers) ||
             (earlier.needs_stowage && !action.needs_stowage) ||
             (action.isPlainDrain() && action.risk == earlier.risk);
    };
    if (best.size() < kMaxBestActions && std::ranges::all_of(best, has_advantage_over))
      best.push_back(action);
  }
  return best;
}

}  // namespace stowage::planning
