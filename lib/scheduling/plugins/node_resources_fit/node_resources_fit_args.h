// NodeResourcesFitArgs: which resources the filter ignores, and how the score compares nodes. Value
// type. Defaults and validation: kube-scheduler apis/config/v1/defaults.go and
// apis/config/validation/validation_pluginargs.go, v1.36.3.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/symbols.h"
#include "scheduling/plugins/resource_specs.h"
#include "scheduling/plugins/utilization_shape.h"

namespace stowage::scheduling {

struct NodeResourcesFitArgs {
  enum class Strategy { kLeastAllocated, kMostAllocated, kRequestedToCapacityRatio };
  std::vector<std::string> ignored_resources;
  std::vector<std::string> ignored_resource_groups;
  Strategy strategy = Strategy::kLeastAllocated;
  std::vector<ResourceSpec> resources{{"cpu", 1}, {"memory", 1}};
  UtilizationShape shape;  // Has at least one point if the strategy is kRequestedToCapacityRatio.

  void read(config::ObjectReader& reader);
  void write(config::YamlWriter& out) const;
  // Only extended resources can be ignored.
  [[nodiscard]] bool ignores(const base::Symbol& resource) const;
};

}  // namespace stowage::scheduling
