// PluginCatalogue: what the configuration knows of the plugins that a profile may name. The plugins
// describe themselves (lib/scheduling/plugins); the reader of a configuration gets their
// catalogue. Immutable, thread safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string_view>
#include <utility>
#include <vector>

#include "config/plugin_args.h"

namespace stowage::config {

// The extension points of kube-scheduler v1.38 (pkg/scheduler/apis/config/types.go, Plugins), in
// the order of a scheduling attempt; multiPoint is a shorthand and none of them.
enum class ExtensionPoint : std::uint8_t {
  kPreEnqueue,
  kQueueSort,
  kPreFilter,
  kFilter,
  kPostFilter,
  kPreScore,
  kScore,
  kReserve,
  kPermit,
  kPreBind,
  kBind,
  kPostBind,
  kPlacementGenerate,
  kPlacementScore,
  kPlacementFeasible,
  kPodGroupPostFilter,
};
inline constexpr std::size_t kExtensionPointCount = 16;
// The field of `plugins` ("preFilter").
std::string_view fieldName(ExtensionPoint point);

// The extension points of one plugin.
class ExtensionPoints {
 public:
  constexpr ExtensionPoints() = default;
  constexpr ExtensionPoints(std::initializer_list<ExtensionPoint> points) {
    for (const ExtensionPoint point : points) bits_ |= 1U << static_cast<unsigned>(point);
  }
  [[nodiscard]] constexpr bool contains(ExtensionPoint point) const {
    return ((bits_ >> static_cast<unsigned>(point)) & 1U) != 0;
  }
  [[nodiscard]] constexpr bool empty() const { return bits_ == 0; }

 private:
  std::uint32_t bits_ = 0;
};

// What happens to a pod that needs the plugin.
enum class Support : std::uint8_t {
  kBuilt,     // as upstream documents it, or as Stowage's own documentation does
  kNoEffect,  // not built: the profile is accepted, the plugin does nothing
};

// What a score counts for if a plugin of the profile selects the node itself.
enum class ScoreRole : std::uint8_t {
  kRatesNodes,  // The score is ignored, because the selecting plugin replaces it.
  kPreference,  // The selecting plugin chooses among the nodes that these scores prefer.
  kSelection,   // The score belongs to the selecting plugin itself.
};

struct PluginInfo {
  std::string_view name = {};
  ExtensionPoints points = {};
  // In the default multiPoint list of kube-scheduler v1.38, with this weight; 0: none is given.
  bool upstream_default = false;
  std::int64_t default_weight = 0;
  Support support = Support::kBuilt;
  ArgsType args = {};
  ScoreRole score_role = ScoreRole::kRatesNodes;
  // Some versions of kube-scheduler also have the plugin at these points. A profile may enable it
  // there, but that has no effect.
  ExtensionPoints other_points = {};
};

class PluginCatalogue {
 public:
  // Upstream's plugins in the order of its default list, then others.
  explicit PluginCatalogue(std::vector<PluginInfo> plugins) : plugins_(std::move(plugins)) {}

  // nullptr: there is no plugin of that name.
  [[nodiscard]] const PluginInfo* find(std::string_view name) const;
  [[nodiscard]] auto begin() const { return plugins_.begin(); }
  [[nodiscard]] auto end() const { return plugins_.end(); }

 private:
  std::vector<PluginInfo> plugins_;
};

}  // namespace stowage::config
