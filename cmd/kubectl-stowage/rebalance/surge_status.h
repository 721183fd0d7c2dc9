// Adds the released pods, and the pods that block a drain, to a plan that the plugin has computed
// itself.
#pragma once

#include <optional>

#include "k8sclient/rest/api_client.h"
#include "rebalancing/plan.h"

namespace stowage::kubectl {

// Only the scheduler sees a refused patch, so that cause is read from its events. `api` is null if
// the objects come from files. After an error, the plan lacks only that cause.
// `serves_webhook` is absent if the scheduler's flags are unknown.
base::Status addSurgeStatus(const rebalancing::MoveRules& rules, k8sclient::ApiClient* api,
                            std::optional<bool> serves_webhook, rebalancing::Plan& plan);

}  // namespace stowage::kubectl
