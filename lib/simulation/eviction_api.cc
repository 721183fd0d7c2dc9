#include "simulation/eviction_api.h"

#include <fmt/format.h>

#include <algorithm>

namespace stowage::simulation {
namespace {

constexpr std::size_t kMaxDisruptedPods = 2000;

bool isHealthyForBudgets(const kubeapi::Pod& pod) {
  static const Symbol ready("Ready");
  const kubeapi::Condition* condition = kubeapi::findCondition(pod.status.conditions, ready);
  return condition != nullptr && condition->status.view() == "True";
}

bool allowsUnhealthyEvictions(const kubeapi::PodDisruptionBudget& budget) {
  return budget.unhealthy_pod_eviction_policy.view() == "AlwaysAllow" ||
         (budget.desired_healthy > 0 && budget.current_healthy >= budget.desired_healthy);
}

}  // namespace

EvictionApi::EvictionApi(const snapshot::ClusterObjects& objects) {
  for (const auto& budget : objects.all<kubeapi::PodDisruptionBudget>()) {
    if (!budget->selector) continue;
    const auto& requirements = budget->selector->requirements;
    const auto label = std::ranges::find_if(requirements, [](const auto& each) {
      return each.op == kubeapi::SelectorOperator::kIn && each.values.size() == 1;
    });
    if (label == requirements.end()) {
      budgets_[{budget->meta.ns, Symbol(), Symbol()}].push_back(budget);
    } else {
      budgets_[{budget->meta.ns, label->key, label->values.front()}].push_back(budget);
    }
  }
}

std::vector<kubeapi::PodDisruptionBudgetPtr> EvictionApi::budgetsOf(const kubeapi::Pod& pod) const {
  std::vector<kubeapi::PodDisruptionBudgetPtr> selecting;
  const auto look = [&](const Symbol& key, const Symbol& value) {
    const auto found = budgets_.find({pod.meta.ns, key, value});
    if (found == budgets_.end()) return;
    for (const auto& budget : found->second) {
      if (kubeapi::matches(budget->selector, pod.meta.labels)) selecting.push_back(budget);
    }
  };
  look({}, {});
  for (const auto& [key, value] : pod.meta.labels) look(key, value);
  return selecting;
}

EvictionApi::Answer EvictionApi::dryRun(const kubeapi::Pod& pod) const {
  if (budgets_.empty() || kubeapi::isTerminal(pod) || pod.meta.deletion_time ||
      pod.status.phase.view() == "Pending")
    return {};
  const auto budgets = budgetsOf(pod);
  if (budgets.empty()) return {};
  const kubeapi::PodDisruptionBudget& budget = *budgets.front();
  const std::string_view name = budget.meta.name.view();
  if (budgets.size() > 1) {
    return {fmt::format("more than one PodDisruptionBudget protects it: {} and {}", name,
                        budgets[1]->meta.name.view()),
            nullptr};
  }
  if (!isHealthyForBudgets(pod) && allowsUnhealthyEvictions(budget)) return {};
  if (budget.observed_generation < budget.meta.generation)
    return {fmt::format("the status of PodDisruptionBudget {} is out of date", name), nullptr};
  if (budget.disruptions_allowed <= 0 || budget.disrupted_pods.size() > kMaxDisruptedPods)
    return {fmt::format("PodDisruptionBudget {} allows no disruption", name), nullptr};
  return {{}, budgets.front()};
}

}  // namespace stowage::simulation
