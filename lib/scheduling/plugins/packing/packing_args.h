// The arguments of Packing: see docs/reference/configuration.md. Plain values.
#pragma once

#include <cstdint>
#include <span>

#include "config/object_reader.h"
#include "config/profile.h"
#include "config/yaml_writer.h"
#include "placement/packing/packing_weights.h"
#include "scheduling/plugins/packing/prices.h"

namespace stowage::scheduling {

struct PackingArgs {
  placement::PackingMode mode = placement::PackingMode::kConsolidate;
  bool spread_replicas = true;
  bool pack_by_duration = true;
  std::int64_t spare_capacity_percent = 0;
  PriceArgs prices;
  std::int64_t quantum = 0;  // The step to which costs are rounded. 0 selects the mode's default.
  double imbalance_weight = 2.0;
  std::int64_t window = 1024;

  void read(config::ObjectReader& reader);
  void write(config::YamlWriter& out) const;
  [[nodiscard]] placement::PackingWeights weights() const;
};

bool usesPacking(const config::Profile& profile);

// Returns the prices of the first profile that has any. They apply to the whole scheduler.
PriceArgs priceArgsOf(std::span<const config::Profile> profiles);

// The share of a node's cpu and memory that all of these profiles are willing to fill.
double maxFullnessOf(std::span<const config::Profile> profiles);

}  // namespace stowage::scheduling
