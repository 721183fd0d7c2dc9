// UtilizationShape: the curve by which a profile says how good each utilisation is. Arguments of
// several score plugins have one. Value type.
// Source of the validation: kube-scheduler apis/config/validation/validation_pluginargs.go.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "config/object_reader.h"
#include "config/yaml_writer.h"
#include "placement/requested_to_capacity_ratio/requested_to_capacity_ratio.h"

namespace stowage::scheduling {

struct UtilizationShapePoint {
  std::int64_t utilization = 0;  // percent, 0 to 100, rising from point to point
  std::int64_t score = 0;        // 0 to 10
  friend bool operator==(const UtilizationShapePoint&, const UtilizationShapePoint&) = default;
};
using UtilizationShape = std::vector<UtilizationShapePoint>;

// Reads the field `shape`. The result is empty if the field is missing or has no points.
UtilizationShape readShape(config::ObjectReader& reader);
void writeShape(config::YamlWriter& out, int depth, const UtilizationShape& shape);
// Returns the same curve with its scores scaled to the range 0 to 100.
std::vector<placement::CurvePoint> curveOf(const UtilizationShape& shape);

}  // namespace stowage::scheduling
