// VolumeBindingArgs holds the timeout for binding volumes, and the curve that maps a node's storage
// utilization to a score. Value type.
#pragma once

#include <cstdint>

#include "base/clock.h"
#include "config/object_reader.h"
#include "config/yaml_writer.h"
#include "scheduling/plugins/utilization_shape.h"

namespace stowage::scheduling {

struct VolumeBindingArgs {
  std::int64_t bind_timeout_seconds = 600;
  UtilizationShape shape{{0, 10}, {100, 0}};  // has an effect with StorageCapacityScoring only

  void read(config::ObjectReader& reader);
  void write(config::YamlWriter& out) const;
  [[nodiscard]] base::Duration bindTimeout() const {
    return std::chrono::seconds(bind_timeout_seconds);
  }
};

}  // namespace stowage::scheduling
