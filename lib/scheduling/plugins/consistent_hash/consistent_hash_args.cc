#include "scheduling/plugins/consistent_hash/consistent_hash_args.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "config/plugin_args.h"

namespace stowage::scheduling {
namespace {

// Indexed by ConsistentHashArgs::Key.
constexpr std::array<std::string_view, 3> kKeys = {"Owner", "Label", "Image"};
constexpr double kMaxEpsilon = 100;

}  // namespace

void ConsistentHashArgs::read(config::ObjectReader& reader) {
  std::string name(kKeys[static_cast<std::size_t>(key)]);
  if (reader.choice("key", name, {kKeys.begin(), kKeys.end()}))
    key = static_cast<Key>(std::find(kKeys.begin(), kKeys.end(), name) - kKeys.begin());
  reader.text("label", label);
  if (key == Key::kLabel && label.empty()) {
    reader.problem("label", "is missing", "name the label whose value is the key");
  } else if (key != Key::kLabel && !label.empty()) {
    reader.problem("label", fmt::format("has no effect with key {}", name),
                   "remove it, or set key: Label");
  }
  reader.number("epsilon", epsilon, 0, kMaxEpsilon);
  if (reader.text("resource", resource) && resource.empty()) {
    reader.problem("resource", "is empty", "name a resource of nodes, such as cpu");
  }
}

void ConsistentHashArgs::write(config::YamlWriter& out) const {
  out.text(0, "apiVersion", config::kStowageArgsVersion);
  out.text(0, "key", kKeys[static_cast<std::size_t>(key)]);
  if (!label.empty()) out.text(0, "label", label);
  out.value(0, "epsilon", epsilon);
  out.text(0, "resource", resource);
}

}  // namespace stowage::scheduling
