// NodeClaimWatch is the informer for Karpenter's NodeClaims. Neither the eviction webhook nor
// readiness waits for it to sync, because without NodeClaims the webhook only falls back to its
// shorter default limit for delaying an eviction. Call start() from one thread. list() is thread
// safe. The constructor's arguments must outlive this object.
#pragma once

#include <vector>

#include "cmd/scheduler/watch/degraded_features.h"
#include "k8sclient/informer/informer.h"
#include "kubeapi/node_claim.h"

namespace stowage::scheduler_cmd {

class NodeClaimWatch {
 public:
  NodeClaimWatch(k8sclient::ApiClient& api, base::Clock& clock, DegradedFeatures& degraded);

  // Call this once the cluster has a node that Karpenter manages. Clusters without Karpenter do not
  // serve NodeClaims.
  void start();
  [[nodiscard]] bool hasStarted() const { return has_started_; }
  void stop() { informer_.stop(); }
  [[nodiscard]] std::vector<kubeapi::NodeClaimPtr> list() const { return informer_.cache().list(); }

 private:
  k8sclient::Informer<kubeapi::NodeClaim> informer_;
  bool has_started_ = false;
};

}  // namespace stowage::scheduler_cmd
