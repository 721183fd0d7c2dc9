#include "config/plugin_catalogue.h"

#include <algorithm>
#include <array>

namespace stowage::config {

namespace {

constexpr auto kFieldNames = std::to_array<std::string_view>(
    {"preEnqueue", "queueSort", "preFilter", "filter", "postFilter", "preScore", "score", "reserve",
     "permit", "preBind", "bind", "postBind", "placementGenerate", "placementScore",
     "placementFeasible", "podGroupPostFilter"});
static_assert(kFieldNames.size() == kExtensionPointCount);

}  // namespace

std::string_view fieldName(ExtensionPoint point) {
  return kFieldNames[static_cast<std::size_t>(point)];
}

const PluginInfo* PluginCatalogue::find(std::string_view name) const {
  const auto found = std::find_if(plugins_.begin(), plugins_.end(),
                                  [&](const PluginInfo& plugin) { return plugin.name == name; });
  return found == plugins_.end() ? nullptr : &*found;
}

}  // namespace stowage::config
