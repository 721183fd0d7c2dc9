// PluginId: a plugin's position in the registry. Small, so that a set of plugins is the bits of one
// word. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace stowage::scheduling {

using PluginId = std::uint8_t;
using PluginSet = std::uint64_t;

inline PluginSet bitOf(PluginId id) { return PluginSet{1} << id; }
// Returns nullopt if there is no plugin of that name.
std::optional<PluginId> findPlugin(std::string_view name);
// Like findPlugin(), but aborts on an unknown name. Use it only for names written in the code.
PluginId pluginId(std::string_view name);

}  // namespace stowage::scheduling
