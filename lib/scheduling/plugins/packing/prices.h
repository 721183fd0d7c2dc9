// Prices: what a node costs, for Packing, the metrics and simulate. It is the sum of the node's
// allocatable resources and DRA devices by their weights, unless its instance type has a price.
// Only ratios matter. Plain values.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "config/object_reader.h"
#include "config/yaml_writer.h"
#include "dra/usage.h"
#include "kubeapi/node.h"
#include "kubeapi/resources.h"

namespace stowage::scheduling {

class PriceTable;

// See docs/reference/configuration.md.
struct PriceArgs {
  using Table = std::map<std::string, double, std::less<>>;
  Table resources;  // for a core, a GiB or one of an extended resource; others have their default
  Table instance_types;
  // Takes precedence over `instance_types`. Null if there is none.
  std::shared_ptr<const PriceTable> nodes;

  [[nodiscard]] bool listsPrices() const { return nodes != nullptr || !instance_types.empty(); }

  // The fields `resourceWeights`, `instanceTypePrices` and `nodePrices`.
  void read(config::ObjectReader& reader);
  void write(config::YamlWriter& out) const;
};

// The devices of a node by the names of their columns, without those that a device plugin offers
// there as well.
kubeapi::ResourceAmounts deviceTotalsOf(const dra::Inventory& inventory, const kubeapi::Node& node,
                                        std::span<const dra::DriverUsage> usage,
                                        const PriceArgs& args);

class Prices {
 public:
  // deviceTotalsOf() a node.
  using DevicesOf = std::function<kubeapi::ResourceAmounts(const kubeapi::Node&)>;

  // `nodes`: those of the cluster. The ones that have a price of their own tell in which unit it
  // is, and the weights are converted to that unit.
  explicit Prices(PriceArgs args = {}, std::span<const kubeapi::NodePtr> nodes = {},
                  DevicesOf devices_of = {});

  // Of the unit in which the scheduler counts: a millicore, a byte, a thousandth of a DRA device.
  [[nodiscard]] double weightOf(std::string_view resource) const;
  // Of a resource without a weight: placement::ClusterFacts::scarceUpTo().
  [[nodiscard]] double scarceUpTo(std::string_view resource) const;
  [[nodiscard]] double of(const kubeapi::Node& node) const;
  // Null: of() estimates it from the node's size.
  [[nodiscard]] const double* listedPrice(const kubeapi::Node& node) const;

 private:
  [[nodiscard]] double weightedSum(const kubeapi::Node& node) const;

  PriceArgs args_;
  DevicesOf devices_of_;
  double unit_ = 1;  // of weights, in that of the instance types
};

}  // namespace stowage::scheduling
