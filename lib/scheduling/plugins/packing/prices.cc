#include "scheduling/plugins/packing/prices.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "conventions/node_labels.h"
#include "kubeapi/resources.h"
#include "scheduling/cache/device_columns.h"
#include "scheduling/plugins/packing/price_table.h"

namespace stowage::scheduling {
namespace {

constexpr double kBytesInGib = 1024.0 * 1024 * 1024;
constexpr double kHighestPrice = 1e9;

// The default weights of a GiB and of an accelerator, relative to a core. The ratios are near those
// of the on-demand prices of the large clouds.
constexpr double kMemoryWeight = 0.125;
constexpr double kAcceleratorWeight = 32;

// DRA drivers also publish NICs, CPUs and channels, which should not add to a node's price.
bool isAcceleratorDriver(std::string_view driver) {
  constexpr std::array<std::string_view, 5> kKinds = {"gpu", "tpu", "npu", "neuron", "gaudi"};
  // Examples are "gpu.nvidia.com" and "hami-core-gpu.project-hami.io".
  const std::string_view first = driver.substr(0, driver.find('.'));
  return std::ranges::any_of(kKinds, [&](auto kind) { return first.ends_with(kind); });
}

// Returns whether the resource and the accelerator driver have the same vendor, like
// "nvidia.com/gpu" and "gpu.nvidia.com", or "gpu.intel.com/i915" and "gpu.intel.com".
bool isOfVendor(std::string_view resource, std::string_view driver) {
  const std::string_view domain = resource.substr(0, resource.find('/'));
  return isAcceleratorDriver(driver) &&
         (domain == driver || domain == driver.substr(driver.find('.') + 1));
}

double defaultWeight(std::string_view resource) {
  constexpr std::array<std::string_view, 7> kAccelerators = {
      "aws.amazon.com/neuron", "google.com/tpu",       "gpu.intel.com/i915",  "gpu.intel.com/xe",
      "habana.ai/gaudi",       "huawei.com/Ascend310", "huawei.com/Ascend910"};
  // "nvidia.com/mig-3g.40gb" has three of the seven parts of a GPU.
  constexpr std::string_view kMig = "nvidia.com/mig-";
  constexpr double kMigParts = 7;
  if (resource == "cpu") return 1;
  if (resource == "memory") return kMemoryWeight;
  if (isDeviceColumn(resource))
    return isAcceleratorDriver(resource.substr(kDeviceColumnPrefix.size())) ? kAcceleratorWeight
                                                                            : 0;
  if (resource.ends_with("/gpu") || std::ranges::count(kAccelerators, resource) > 0)
    return kAcceleratorWeight;
  if (resource.starts_with(kMig) && resource.size() > kMig.size())
    return kAcceleratorWeight * std::clamp(resource[kMig.size()] - '0', 1, 7) / kMigParts;
  return 0;
}

// `check` reports what else is wrong with an entry.
template <typename Check>
void readPriceTable(config::ObjectReader& reader, std::string_view field, PriceArgs::Table& table,
                    const Check& check) {
  const config::YamlNode* map = reader.object(field);
  if (map == nullptr) return;
  config::ObjectReader entries(*map, reader.pathOf(field), reader.problems());
  for (const std::string& key : entries.keys()) {
    double value = 0;
    if (!entries.number(key, value, 0, kHighestPrice)) continue;
    check(entries, key, value);
    table[key] = value;
  }
  entries.finish();
}

void writePriceTable(config::YamlWriter& out, std::string_view field,
                     const PriceArgs::Table& table) {
  if (table.empty()) return;
  out.line(0, fmt::format("{}:", field));
  for (const auto& [name, value] : table) out.value(1, base::jsonString(name), value);
}

}  // namespace

void PriceArgs::read(config::ObjectReader& reader) {
  using config::ObjectReader;
  readPriceTable(reader, "resourceWeights", resources,
                 [](ObjectReader& entries, const std::string& name, double weight) {
                   if (!kubeapi::isCountedResource(name)) {
                     entries.problem(name, "is not a node resource",
                                     "give cpu, memory, ephemeral-storage or an extended resource "
                                     "such as nvidia.com/gpu");
                   } else if (name == "cpu" && weight == 0) {
                     entries.problem(name, "is 0",
                                     "give a higher price, or nodes would cost nothing");
                   }
                 });
  readPriceTable(reader, "instanceTypePrices", instance_types,
                 [](ObjectReader& entries, const std::string& name, double price) {
                   if (price == 0)
                     entries.problem(name, "is 0", "give a small price to a node that is paid for");
                 });
  if (auto table = PriceTable::read(reader)) nodes = std::move(table);
}

void PriceArgs::write(config::YamlWriter& out) const {
  writePriceTable(out, "resourceWeights", resources);
  writePriceTable(out, "instanceTypePrices", instance_types);
  if (nodes != nullptr) nodes->write(out);
}

kubeapi::ResourceAmounts deviceTotalsOf(const dra::Inventory& inventory, const kubeapi::Node& node,
                                        std::span<const dra::DriverUsage> usage,
                                        const PriceArgs& args) {
  kubeapi::ResourceAmounts totals;
  for (const dra::DriverUsage& each : usage) {
    double of_plugins = 0;
    for (const auto& [name, quantity] : node.allocatable) {
      const auto given = args.resources.find(name.view());
      if (!kubeapi::isExtendedResource(name.view()) ||
          (given != args.resources.end() && given->second == 0))
        continue;
      const double devices = defaultWeight(name.view()) / kAcceleratorWeight;
      if (isOfVendor(name.view(), each.driver.view()) || inventory.isServedBy(name, each.driver))
        of_plugins += devices * static_cast<double>(quantity.value());
    }
    const double rest = static_cast<double>(each.total) - of_plugins * dra::kWholeDevice;
    totals.emplace_back(deviceColumnOf(each.driver),
                        static_cast<std::int64_t>(std::max(rest, 0.0)));
  }
  return totals;
}

Prices::Prices(PriceArgs args, std::span<const kubeapi::NodePtr> nodes, DevicesOf devices_of)
    : args_(std::move(args)), devices_of_(std::move(devices_of)) {
  double listed = 0;
  double weighted = 0;
  for (const kubeapi::NodePtr& node : nodes) {
    const double* price = listedPrice(*node);
    if (price == nullptr) continue;
    listed += *price;
    weighted += weightedSum(*node);
  }
  if (weighted > 0) unit_ = listed / weighted;
}

double Prices::weightOf(std::string_view resource) const {
  const auto given = args_.resources.find(resource);
  const double weight =
      unit_ * (given != args_.resources.end() ? given->second : defaultWeight(resource));
  if (resource == "cpu") return weight / 1000;
  if (isDeviceColumn(resource)) return weight / dra::kWholeDevice;
  const bool bytes =
      resource == "memory" || resource == "ephemeral-storage" || resource.starts_with("hugepages-");
  return bytes ? weight / kBytesInGib : weight;
}

double Prices::scarceUpTo(std::string_view resource) const {
  // These resources are only limits of an instance type or a driver, so they never count as scarce.
  constexpr std::array<std::string_view, 4> kLimits = {
      "attachable-volumes-", "devices.kubevirt.io/", "vpc.amazonaws.com/pod-eni",
      "vpc.amazonaws.com/PrivateIPv4Address"};
  const auto names_it = [&](std::string_view prefix) { return resource.starts_with(prefix); };
  if (args_.resources.contains(resource) || std::ranges::any_of(kLimits, names_it)) return 0;
  if (isDeviceColumn(resource)) return 0;
  // Fractions of GPUs, such as nvidia.com/gpu.shared or volcano.sh/vgpu-number, have no price
  // because their units vary. They count as scarce if any node lacks them.
  return resource.find("gpu") != std::string_view::npos ? 1 : 0.5;
}

const double* Prices::listedPrice(const kubeapi::Node& node) const {
  if (args_.nodes != nullptr) {
    if (const NodePrice* entry = args_.nodes->find(node)) return &entry->price;
  }
  if (args_.instance_types.empty()) return nullptr;
  for (const auto& [key, value] : node.meta.labels) {
    if (!conventions::isInstanceTypeLabel(key)) continue;
    const auto found = args_.instance_types.find(value.view());
    if (found != args_.instance_types.end()) return &found->second;
  }
  return nullptr;
}

double Prices::weightedSum(const kubeapi::Node& node) const {
  double sum = 0;
  for (const auto& [name, quantity] : node.allocatable) {
    const double weight = weightOf(name.view());
    if (weight > 0) sum += weight * static_cast<double>(kubeapi::amountOf(name, quantity));
  }
  if (!devices_of_) return sum;
  for (const auto& [name, amount] : devices_of_(node))
    sum += weightOf(name.view()) * static_cast<double>(amount);
  return sum;
}

double Prices::of(const kubeapi::Node& node) const {
  const double* listed = listedPrice(node);
  return listed != nullptr ? *listed : weightedSum(node);
}

}  // namespace stowage::scheduling
