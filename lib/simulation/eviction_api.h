// EvictionApi: what the API server answers to the eviction of a pod, by the PodDisruptionBudgets.
// The scheduler's DisruptionBudgets follow the rules of preemption, which differ. Source:
// kubernetes pkg/registry/core/pod/storage/eviction.go, v1.37.3. Never changes: thread safe.
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "snapshot/cluster_objects.h"

namespace stowage::simulation {

using base::Symbol;

class EvictionApi {
 public:
  explicit EvictionApi(const snapshot::ClusterObjects& objects);

  struct Answer {
    std::string refusal;  // empty: the pod is evicted
    // The budget that the eviction counts against, or null.
    kubeapi::PodDisruptionBudgetPtr budget;
  };
  [[nodiscard]] Answer dryRun(const kubeapi::Pod& pod) const;
  [[nodiscard]] std::vector<kubeapi::PodDisruptionBudgetPtr> budgetsOf(
      const kubeapi::Pod& pod) const;

 private:
  // The key is the namespace, and the key and value of one label that the selector requires. The
  // last two are empty if it requires no single value.
  std::map<std::tuple<Symbol, Symbol, Symbol>, std::vector<kubeapi::PodDisruptionBudgetPtr>>
      budgets_;
};

}  // namespace stowage::simulation
