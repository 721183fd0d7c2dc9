// knownPlugins(): the registry, made from the list in plugins.def.
#include <array>
#include <vector>

#include "scheduling/framework/registry.h"

namespace stowage::scheduling {

#define STOWAGE_PLUGIN(name) PluginDefinition define##name();
#include "scheduling/plugins/plugins.def"
#undef STOWAGE_PLUGIN

namespace {

constexpr auto kDefinitions = std::to_array<PluginDefinition (*)()>({
#define STOWAGE_PLUGIN(name) define##name,
#include "scheduling/plugins/plugins.def"
#undef STOWAGE_PLUGIN
});
static_assert(kDefinitions.size() < 48, "a set of unschedulable plugins must fit one word");

}  // namespace

std::span<const PluginDefinition> knownPlugins() {
  static const std::vector<PluginDefinition> plugins = [] {
    std::vector<PluginDefinition> all;
    for (const auto define : kDefinitions) all.push_back(define());
    return all;
  }();
  return plugins;
}

}  // namespace stowage::scheduling
