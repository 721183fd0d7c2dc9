// RandomArgs: how many random nodes Random compares, and by what. Value type.
#pragma once

#include <cstdint>
#include <string>

#include "config/object_reader.h"
#include "config/yaml_writer.h"

namespace stowage::scheduling {

inline constexpr const char* kFewestPodsPerCapacity = "FewestPodsPerCapacity";
inline constexpr const char* kFewestPods = "FewestPods";

// See docs/reference/configuration.md.
struct RandomArgs {
  std::int64_t d = 2;     // nodes drawn for each pod
  std::int64_t seed = 0;  // A different seed draws different nodes.
  // How the drawn nodes are compared: one of the constants above, or the name of a score plugin.
  std::string best = kFewestPodsPerCapacity;

  void read(config::ObjectReader& reader);
  void write(config::YamlWriter& out) const;
};

}  // namespace stowage::scheduling
