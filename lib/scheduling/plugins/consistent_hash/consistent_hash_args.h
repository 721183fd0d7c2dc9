// ConsistentHashArgs configures which pods share a hash key, and how uneven the load of nodes may
// become. Value type.
#pragma once

#include <cstdint>
#include <string>

#include "config/object_reader.h"
#include "config/yaml_writer.h"

namespace stowage::scheduling {

// See docs/reference/configuration.md.
struct ConsistentHashArgs {
  enum class Key : std::uint8_t { kOwner, kLabel, kImage };

  Key key = Key::kOwner;
  std::string label = {};        // The name of the label, if `key` is kLabel.
  double epsilon = 0.5;          // a node gets at most 1 + epsilon times its share of the load
  std::string resource = "cpu";  // The resource in which capacity and load are measured.

  void read(config::ObjectReader& reader);
  void write(config::YamlWriter& out) const;
};

}  // namespace stowage::scheduling
