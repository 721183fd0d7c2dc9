// DeferredPodScheduling: in a profile that has this filter, a pod whose resize the kubelet has
// deferred can preempt other pods. The code is in cycle/deferred_resizes.h.
#include "scheduling/framework/registry.h"

namespace stowage::scheduling {

PluginDefinition defineDeferredPodScheduling() {
  using enum ExtensionPoint;
  return {{.name = "DeferredPodScheduling",
           .points = {kPreFilter, kFilter},
           .upstream_default = true,
           .other_points = {kPermit, kBind}}};
}

}  // namespace stowage::scheduling
