// The self-test of the eviction webhook is a dry-run eviction of a pod that does not exist. The API
// server calls webhooks before it looks for the pod, and passes their warnings on with its 404.
#pragma once

#include <string_view>

#include "conventions/opt_in.h"
#include "kubeapi/node.h"

namespace stowage::drains {

// The chart lets the scheduler evict a pod of this name.
inline constexpr std::string_view kSelfTestPod = "stowage-webhook-self-test";
inline constexpr std::string_view kSelfTestPassed = "Stowage's eviction webhook works";
// The reason follows this text.
inline constexpr std::string_view kSelfTestFailed = "Stowage's eviction webhook holds no pod: ";
// The chart excludes this namespace from the webhook, because GKE reports it as unsafe otherwise.
inline constexpr std::string_view kNamespaceWithoutWebhook = "kube-system";

// A terminating namespace refuses evictions before any webhook sees them.
inline bool isCoveredByWebhook(const kubeapi::Namespace& ns, bool all_namespaces) {
  return conventions::namespaceOptsIn(conventions::rebalanceLabel(), ns.meta, all_namespaces) &&
         !ns.meta.deletion_time && ns.meta.name.view() != kNamespaceWithoutWebhook;
}

}  // namespace stowage::drains
