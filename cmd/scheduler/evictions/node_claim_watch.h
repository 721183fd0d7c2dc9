// NodeClaimWatch is the informer for Karpenter's NodeClaims. Without its data, the webhook just
// holds evictions for the usual, shorter time, so neither the webhook nor readiness waits for it.
// One thread calls start(), and any thread may call list(). The constructor's arguments must
// outlive it.
#pragma once

#include <vector>

#include "cmd/scheduler/watch/degraded_features.h"
#include "k8sclient/informer/informer.h"
#include "kubeapi/node_claim.h"

namespace stowage::scheduler_cmd {

class NodeClaimWatch {
 public:
  NodeClaimWatch(k8sclient::ApiClient& api, base::Clock& clock, DegradedFeatures& degraded);

  // Call this once the cluster has a node of Karpenter. Other clusters do not serve the resource.
  void start();
  [[nodiscard]] bool hasStarted() const { return has_started_; }
  void stop() { informer_.stop(); }
  [[nodiscard]] std::vector<kubeapi::NodeClaimPtr> list() const { return informer_.cache().list(); }

 private:
  k8sclient::Informer<kubeapi::NodeClaim> informer_;
  bool has_started_ = false;
};

}  // namespace stowage::scheduler_cmd
