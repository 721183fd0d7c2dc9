// Profile: the plugins that decide for the pods of one schedulerName, in order, and their
// arguments. Value type.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "config/plugin_args.h"
#include "config/plugin_set.h"

namespace stowage::config {

struct Profile {
  std::string scheduler_name;
  std::int64_t percentage_of_nodes_to_score = 0;  // 0: all
  ResolvedPlugins plugins;                        // by extension point
  PluginArgs args;
  // How long a bind may wait for another scheduler. scheduling::yieldPeriodOf() adds the default.
  std::optional<base::Duration> yield_period = std::nullopt;

  // The plugins of one extension point.
  [[nodiscard]] const std::vector<PluginUse>& at(ExtensionPoint point) const {
    return plugins[static_cast<std::size_t>(point)];
  }
  std::vector<PluginUse>& at(ExtensionPoint point) {
    return plugins[static_cast<std::size_t>(point)];
  }
};

}  // namespace stowage::config
