// Finds the programs that routing could harm. `check` asks both before routing is turned on and
// afterwards. Pure functions.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "check/check_input.h"
#include "check/finding.h"

namespace stowage::check {

struct RoutingRisks {
  // Routed namespaces with something that Stowage's own pods may need to start, and what that is.
  // If its pods wait for Stowage while Stowage's pods wait for them, neither recovers.
  std::map<std::string, std::string> needed_at_start;
  // Routed namespaces with pods of a third scheduler. Mutating webhooks run after the routing
  // policy, and some skip a pod that no longer names default-scheduler.
  std::set<std::string> with_third_scheduler;
  // This describes pods that routing would keep pending, because they need a known webhook of that
  // kind, or an extender of kube-scheduler.
  std::string unroutable_pods;
  bool webhooks_unread = false;

  // Describes `needed_at_start`, to follow "because".
  [[nodiscard]] std::string startText() const;
  // Describes the third schedulers, and what could not be read. `check` names the findings.
  [[nodiscard]] std::vector<CheckFinding> notes(const char* check) const;
};

RoutingRisks routingRisksOf(const CheckInput& input, const snapshot::Snapshot& snapshot,
                            const std::function<bool(const kubeapi::Namespace&)>& is_routed);

// Returns the namespaces of the webhooks without which no pod can be created or bound.
// `configuration` is the JSON of a ValidatingWebhookConfiguration or MutatingWebhookConfiguration.
std::vector<std::string> namespacesOfPodWebhooks(const std::string& configuration);

}  // namespace stowage::check
