// Finds out whether the API server reaches the scheduler's eviction webhook. The calls block, and
// change nothing in the cluster.
#pragma once

#include <cstdint>
#include <string>

#include "k8sclient/rest/api_client.h"
#include "snapshot/cluster_objects.h"

namespace stowage::kubectl {

struct WebhookProbe {
  enum class Result : std::uint8_t {
    kNoNamespace,  // None has opted in, so there is nothing to test.
    kWorks,
    kFails,
    kUnknown,  // The test could not run, and the scheduler has no recent event about a failure.
  };
  Result result = Result::kNoNamespace;
  std::string why = {};  // It explains kFails and kUnknown.
};

// Runs the test of rebalancing/webhook_self_test.h. If the user may not, it reads the events of the
// scheduler's Lease instead, unless `lease_namespace` is empty.
WebhookProbe probeEvictionWebhook(k8sclient::ApiClient& api,
                                  const snapshot::ClusterObjects& objects, bool all_namespaces,
                                  const std::string& lease_namespace,
                                  const std::string& lease_name);

}  // namespace stowage::kubectl
