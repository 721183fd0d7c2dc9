// Finds out whether the API server reaches the scheduler's eviction webhook. The calls block, and
// change nothing in the cluster.
#pragma once

#include <string>

#include "check/check_input.h"
#include "k8sclient/rest/api_client.h"
#include "snapshot/cluster_objects.h"

namespace stowage::kubectl {

using check::WebhookProbe;

// Runs the self-test of drains/webhook_self_test.h. If the user lacks the permission for that, it
// reads the events of the scheduler's Lease instead, unless `lease_namespace` is empty.
WebhookProbe probeEvictionWebhook(k8sclient::ApiClient& api,
                                  const snapshot::ClusterObjects& objects, bool all_namespaces,
                                  const std::string& lease_namespace,
                                  const std::string& lease_name);

}  // namespace stowage::kubectl
