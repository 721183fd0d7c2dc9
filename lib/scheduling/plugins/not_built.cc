// Plugins of kube-scheduler v1.38 that are off there by default, and have no code here. Pod groups
// are scheduled in every profile (cycle/gang_cycle.h).
#include "scheduling/framework/registry.h"

namespace stowage::scheduling {

PluginDefinition defineGangScheduling() {
  using enum ExtensionPoint;
  return {{.name = "GangScheduling",
           .points = {kPreEnqueue, kPermit},
           .other_points = {kPlacementFeasible}}};
}

PluginDefinition defineTopologyPlacementGenerator() {
  using enum ExtensionPoint;
  return {{.name = "TopologyPlacementGenerator",
           .points = {kPlacementGenerate},
           .support = config::Support::kNoEffect}};
}

PluginDefinition definePodGroupPodsCount() {
  using enum ExtensionPoint;
  return {{.name = "PodGroupPodsCount",
           .points = {kPlacementScore},
           .default_weight = 1,
           .support = config::Support::kNoEffect}};
}

}  // namespace stowage::scheduling
