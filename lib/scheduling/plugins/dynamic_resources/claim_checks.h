// ClaimChecks checks the ResourceClaims of a pod before its filters run, and after all nodes were
// rejected. Texts: kube-scheduler plugins/dynamicresources, v1.37.3.
#pragma once

#include "scheduling/framework/registry.h"

namespace stowage::scheduling {

class ClaimChecks final : public PodPlugin {
 public:
  ClaimChecks(const Handle& handle, PodPluginUse use)
      : cache_(handle.cache),
        devices_(handle.cache.devices()),
        profile_(handle.scheduler_name),
        use_(use) {}

  bool preEnqueue(const kubeapi::Pod& pod) override;
  void dequeued(const kubeapi::Pod& pod) override;
  void completeShape(const kubeapi::Pod& pod, ShapeSpec& spec) const override;
  [[nodiscard]] bool concerns(const kubeapi::Pod& pod, const Shape& shape) const override;
  [[nodiscard]] std::string whyRefused(const kubeapi::Pod& pod, const Shape& shape) const override;
  [[nodiscard]] PostFilterResult postFilter(const kubeapi::Pod& pod, const Shape& shape,
                                            const ForEachRejectedNode& nodes) const override;

 private:
  const ClusterCache& cache_;
  DeviceState& devices_;
  const std::string_view profile_;
  const PodPluginUse use_;
};

}  // namespace stowage::scheduling
