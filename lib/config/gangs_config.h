// Stowage's own field `gangs` of the configuration: see docs/guides/gangs.md. Value type.
#pragma once

#include "base/clock.h"

namespace stowage::config {

class ObjectReader;
class YamlWriter;

// Setting a field to zero turns its feature off.
struct GangsConfig {
  base::Duration hold_timeout = std::chrono::minutes(10);
  base::Duration hold_for_first_after{};
  base::Duration evict_below_minimum_after{};

  void read(ObjectReader& root);
  void write(YamlWriter& out) const;
  friend bool operator==(const GangsConfig&, const GangsConfig&) = default;
};

}  // namespace stowage::config
