// Checks that the plugin registry declares a plugin as implemented exactly if it has a factory.
#include "scheduling/framework/registry.h"

#include <gtest/gtest.h>

namespace stowage::scheduling {
namespace {

TEST(Registry, AFilterIsDeclaredAsBuiltExactlyIfItHasAFactory) {
  for (const PluginDefinition& plugin : knownPlugins()) {
    const bool made = plugin.filter != nullptr || plugin.inter_pod_filter != nullptr;
    const bool built = plugin.support == config::Support::kBuilt;
    // DeferredPodScheduling checks only bound pods, which never pass through the filters.
    const bool filters_pending_pods =
        plugin.points.contains(ExtensionPoint::kFilter) && plugin.name != "DeferredPodScheduling";
    EXPECT_EQ(made, built && filters_pending_pods) << plugin.name;
  }
}

TEST(Registry, AScoreIsDeclaredAsBuiltExactlyIfItHasAFactory) {
  for (const PluginDefinition& plugin : knownPlugins()) {
    // VolumeBinding has a score only if the feature gate StorageCapacityScoring is on.
    if (plugin.name == "VolumeBinding") continue;
    const bool made =
        plugin.score != nullptr || plugin.inter_pod_score != nullptr || plugin.selection != nullptr;
    const bool built = plugin.support == config::Support::kBuilt;
    EXPECT_EQ(made, built && plugin.points.contains(ExtensionPoint::kScore)) << plugin.name;
  }
}

}  // namespace
}  // namespace stowage::scheduling
