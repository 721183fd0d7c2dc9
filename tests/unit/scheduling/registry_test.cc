// What plugins say of themselves to the configuration is what the scheduler can make.
#include "scheduling/framework/registry.h"

#include <gtest/gtest.h>

namespace stowage::scheduling {
namespace {

TEST(Registry, APluginIsBuiltExactlyWhenItsFilterCanBeMade) {
  for (const PluginDefinition& plugin : knownPlugins()) {
    const bool made = plugin.filter != nullptr || plugin.inter_pod_filter != nullptr;
    const bool built = plugin.support == config::Support::kBuilt;
    // DeferredPodScheduling checks only bound pods, which never pass through the filters.
    const bool filters_pending_pods =
        plugin.points.contains(ExtensionPoint::kFilter) && plugin.name != "DeferredPodScheduling";
    EXPECT_EQ(made, built && filters_pending_pods) << plugin.name;
  }
}

TEST(Registry, APluginIsBuiltExactlyWhenItsScoreCanBeMade) {
  for (const PluginDefinition& plugin : knownPlugins()) {
    if (plugin.name == "VolumeBinding") continue;  // its score is accepted and has no effect
    const bool made =
        plugin.score != nullptr || plugin.inter_pod_score != nullptr || plugin.selection != nullptr;
    const bool built = plugin.support == config::Support::kBuilt;
    EXPECT_EQ(made, built && plugin.points.contains(ExtensionPoint::kScore)) << plugin.name;
  }
}

}  // namespace
}  // namespace stowage::scheduling
