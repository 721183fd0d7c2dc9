// PluginArgs: the arguments that `pluginConfig` gives the plugins of one profile. Each plugin has a
// type of its own for them, which the configuration does not know:
//
//   struct MyPluginArgs {
//     std::int64_t limit = 10;  // the default
//     void read(ObjectReader& reader) { reader.integer("limit", limit, 1, 100); }
//     void write(YamlWriter& out) const { out.value(0, "limit", limit); }
//   };
//
// The plugin registers the type with argsOf<MyPluginArgs>(). read() validates: what is wrong
// becomes a problem of the reader. write() writes all fields; if it writes none, /configz leaves
// the plugin out. Value types.
#pragma once

#include <any>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "config/object_reader.h"
#include "config/yaml_writer.h"

namespace stowage::config {

class PluginArgs {
 public:
  // The defaults if none were set.
  template <typename Args>
  [[nodiscard]] const Args& get() const {
    static const Args kDefaults{};
    for (const auto& [type, args] : args_) {
      if (type == typeKey<Args>()) return *std::any_cast<Args>(&args);
    }
    return kDefaults;
  }
  template <typename Args>
  Args& edit() {
    for (auto& [type, args] : args_) {
      if (type == typeKey<Args>()) return *std::any_cast<Args>(&args);
    }
    return *std::any_cast<Args>(&args_.emplace_back(typeKey<Args>(), Args{}).second);
  }

 private:
  // One address for each type: cheaper to compare than its type_info.
  template <typename Args>
  static const void* typeKey() {
    static const char kKey = 0;
    return &kKey;
  }
  std::vector<std::pair<const void*, std::any>> args_;
};

inline constexpr std::string_view kUpstreamArgsVersion = "kubescheduler.config.k8s.io/v1";
inline constexpr std::string_view kStowageArgsVersion = "config.stowage.dev/v1alpha1";

// Returns whether the arguments of one of kube-scheduler's plugins have kStowageArgsVersion, which
// allows Stowage's own field `name`. It is a problem if the field is given without that version.
bool mayReadOwnArgument(ObjectReader& reader, std::string_view name);

// The apiVersion that arguments may have. kBoth: upstream's, or Stowage's with more fields.
enum class ArgsVersion : std::uint8_t { kUpstream, kStowage, kBoth };

// How the configuration reads and writes arguments whose type it does not know.
struct ArgsType {
  ArgsVersion version = ArgsVersion::kUpstream;
  void (*read)(ObjectReader& reader, PluginArgs& args) = nullptr;  // null: there are no arguments
  void (*write)(YamlWriter& out, const PluginArgs& args) = nullptr;
  // Sets the defaults for a profile that lists no plugins, and therefore packs pods. It is null if
  // the usual defaults apply there too.
  void (*use_packing_defaults)(PluginArgs& args) = nullptr;
};

// An `Args` whose defaults differ in a profile that lists no plugins has usePackingDefaults().
template <typename Args>
ArgsType argsOf(ArgsVersion version = ArgsVersion::kUpstream) {
  ArgsType type;
  type.version = version;
  type.read = [](ObjectReader& reader, PluginArgs& args) { args.edit<Args>().read(reader); };
  type.write = [](YamlWriter& out, const PluginArgs& args) { args.get<Args>().write(out); };
  if constexpr (requires(Args& args) { args.usePackingDefaults(); }) {
    type.use_packing_defaults = [](PluginArgs& args) { args.edit<Args>().usePackingDefaults(); };
  }
  return type;
}

}  // namespace stowage::config
