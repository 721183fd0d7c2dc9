// The registry: every plugin that a profile may name. Each plugin describes itself with a
// PluginDefinition in its own folder; plugins/plugins.def lists them. The configuration validates
// profiles with the registry, ProfilePlugins makes their plugins from it. Constant after the first
// use, thread safe.
#pragma once

#include <memory>
#include <span>
#include <string_view>
#include <type_traits>
#include <vector>

#include "config/plugin_catalogue.h"
#include "kubeapi/scheduler_features.h"
#include "scheduling/cache/cluster_cache.h"
#include "scheduling/framework/binding_plugin.h"
#include "scheduling/framework/inter_pod_plugin.h"
#include "scheduling/framework/plugin.h"
#include "scheduling/framework/plugin_id.h"
#include "scheduling/framework/pod_plugin.h"
#include "scheduling/framework/selection_plugin.h"

namespace stowage::scheduling {

using config::ExtensionPoint;

// What a plugin is made from (upstream: framework.Handle). Arguments, cache and name outlive the
// plugin. If the feature gates change, the plugin is replaced.
struct Handle {
  const config::PluginArgs& args;  // The plugin arguments of the profile.
  ClusterCache& cache;
  kubeapi::SchedulerFeatures features;  // A copy of cache.features().
  std::string_view scheduler_name = {};
};

// A plugin, and how to make the part of it that serves an extension point. A factory is null if the
// plugin has no such part. A score factory returns null if a feature gate disables the score.
// Filters and scores either read one node (FilterPlugin, ScorePlugin) or also pods of other nodes
// (InterPodFilter, InterPodScore).
struct PluginDefinition : config::PluginInfo {
  template <typename Part>
  using Factory = std::unique_ptr<Part> (*)(const Handle& handle);

  Factory<FilterPlugin> filter = nullptr;
  Factory<InterPodFilter> inter_pod_filter = nullptr;
  Factory<ScorePlugin> score = nullptr;
  Factory<InterPodScore> inter_pod_score = nullptr;
  Factory<SelectionPlugin> selection = nullptr;
  std::unique_ptr<PodPlugin> (*pod)(const Handle& handle, PodPluginUse use) = nullptr;
  // Creates the part for Reserve, PreBind and PostBind. All profiles share one instance.
  std::unique_ptr<BindingPlugin> (*binding)(const BindingPluginEnvironment& environment) = nullptr;
  // The plugin's score assumes that a request for part of a device gets the fullest device that
  // fits.
  bool packs_devices = false;
};

// A factory of `Plugin`, whose constructor takes the handle, the cache alone, or nothing.
template <typename Part, typename Plugin>
std::unique_ptr<Part> makePlugin(const Handle& handle) {
  if constexpr (std::is_constructible_v<Plugin, const Handle&>) {
    return std::make_unique<Plugin>(handle);
  } else if constexpr (std::is_constructible_v<Plugin, ClusterCache&>) {
    return std::make_unique<Plugin>(handle.cache);
  } else {
    return std::make_unique<Plugin>();
  }
}

// Returns all plugins, indexed by PluginId.
std::span<const PluginDefinition> knownPlugins();
// Returns the same plugins in the form that the configuration parser needs.
const config::PluginCatalogue& pluginCatalogue();
// The plugins that take part in the binding cycle, in the order in which they are called.
std::vector<BindingPluginFactory> bindingPlugins();

}  // namespace stowage::scheduling
