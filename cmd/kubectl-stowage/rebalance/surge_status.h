// Adds two lists to a locally computed plan: the pods that block a drain, and the released pods,
// which the scheduler has detached from their ReplicaSets so that replacements start first.
#pragma once

#include <optional>

#include "k8sclient/rest/api_client.h"
#include "rebalancing/plan.h"

namespace stowage::kubectl {

// Only the scheduler knows if the API server has refused to release a pod, so this cause is read
// from the scheduler's events. If that fails, the function returns the error, and the plan is
// otherwise complete. `api` is null if the objects come from files. `serves_webhook` is nullopt if
// the scheduler's flags are unknown.
base::Status addSurgeStatus(const rebalancing::MoveRules& rules, k8sclient::ApiClient* api,
                            std::optional<bool> serves_webhook, rebalancing::Plan& plan);

}  // namespace stowage::kubectl
