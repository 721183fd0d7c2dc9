// Prices: what a node costs, for Packing, the metrics and the simulate command. It is the sum of
// the node's allocatable resources and DRA devices by their weights, unless its instance type has a
// price. Only ratios matter. Plain values.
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
  // The weight of a core, a GiB or one unit of an extended resource. Unlisted resources use
  // defaults.
  Table resources;
  Table instance_types;
  // Takes precedence over `instance_types`. Null if there is none.
  std::shared_ptr<const PriceTable> nodes;

  [[nodiscard]] bool listsPrices() const { return nodes != nullptr || !instance_types.empty(); }

  // The fields `resourceWeights`, `instanceTypePrices` and `nodePrices`.
  void read(config::ObjectReader& reader);
  void write(config::YamlWriter& out) const;
};

// Returns a node's DRA devices as one resource amount per driver, without the devices that a device
// plugin also offers there.
kubeapi::ResourceAmounts deviceTotalsOf(const dra::Inventory& inventory, const kubeapi::Node& node,
                                        std::span<const dra::DriverUsage> usage,
                                        const PriceArgs& args);

class Prices {
 public:
  // A function that returns deviceTotalsOf() for a node.
  using DevicesOf = std::function<kubeapi::ResourceAmounts(const kubeapi::Node&)>;

  // `nodes` are the cluster's nodes. The weights are scaled to match the nodes that have a listed
  // price, so that estimated and listed prices have the same unit.
  explicit Prices(PriceArgs args = {}, std::span<const kubeapi::NodePtr> nodes = {},
                  DevicesOf devices_of = {});

  // Returns the price of the scheduler's unit of a resource, such as a millicore, a byte or a
  // thousandth of a DRA device.
  [[nodiscard]] double weightOf(std::string_view resource) const;
  // For a resource without a weight, returns the largest share of nodes that may have it for it to
  // count as scarce (placement::ClusterFacts::scarceUpTo()).
  [[nodiscard]] double scarceUpTo(std::string_view resource) const;
  [[nodiscard]] double of(const kubeapi::Node& node) const;
  // Returns null if no price is listed. of() then estimates it from the node's size.
  [[nodiscard]] const double* listedPrice(const kubeapi::Node& node) const;

 private:
  [[nodiscard]] double weightedSum(const kubeapi::Node& node) const;

  PriceArgs args_;
  DevicesOf devices_of_;
  double unit_ = 1;  // Converts weights to the unit of the listed prices.
};

}  // namespace stowage::scheduling
