#include "cmd/scheduler/evictions/node_claim_watch.h"

#include <random>

namespace stowage::scheduler_cmd {
namespace {

k8sclient::InformerOptions<kubeapi::NodeClaim> nodeClaimOptions(DegradedFeatures& degraded) {
  k8sclient::InformerOptions<kubeapi::NodeClaim> options;
  options.reflector.type = {"karpenter.sh", "v1", "nodeclaims"};
  // Report only a missing permission, and not a missing resource. Nodes can keep Karpenter's labels
  // after Karpenter was uninstalled.
  options.reflector.on_refusal = [&degraded](const std::string& why) {
    degraded.resourceRefused(kNodeClaims, why.find("forbidden") == std::string::npos ? "" : why);
  };
  options.on_change = [](const auto& /*change*/, bool /*initial*/) {};
  return options;
}

}  // namespace

NodeClaimWatch::NodeClaimWatch(k8sclient::ApiClient& api, base::Clock& clock,
                               DegradedFeatures& degraded)
    : informer_(nodeClaimOptions(degraded), api, clock, std::random_device()(),
                base::nullMetricSink()) {}

void NodeClaimWatch::start() {
  has_started_ = true;
  informer_.start();
}

}  // namespace stowage::scheduler_cmd
