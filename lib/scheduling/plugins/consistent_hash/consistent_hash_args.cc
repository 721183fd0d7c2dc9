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
  reader.text("key", name);
  const auto found = std::find(kKeys.begin(), kKeys.end(), name);
  if (found == kKeys.end()) {
    reader.problem("key", fmt::format("is {}", config::quoted(name)), "give Owner, Label or Image");
  } else {
    key = static_cast<Key>(found - kKeys.begin());
  }
  reader.text("label", label);
  if (key == Key::kLabel && label.empty()) {
    reader.problem("label", "is missing", "name the label whose value is the key");
  } else if (key != Key::kLabel && !label.empty()) {
    reader.problem("label", fmt::format("has no effect with key {}", name),
                   "remove it, or set key: Label");
  }
  double value = epsilon;
  if (reader.number("epsilon", value)) {
    if (value >= 0 && value <= kMaxEpsilon) {
      epsilon = value;
    } else {
      reader.problem("epsilon", fmt::format("is {}", value), "give 0 to 100");
    }
  }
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
