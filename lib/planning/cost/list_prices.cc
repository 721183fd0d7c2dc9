#include "planning/cost/list_prices.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

#include "conventions/instance_types.h"
#include "conventions/node_labels.h"
#include "scheduling/plugins/packing/price_table.h"

namespace stowage::planning {

std::optional<conventions::MachineType> machineTypeOf(const kubeapi::Node& node) {
  auto type = conventions::findMachineType(conventions::instanceTypeOf(node));
  if (!type) return std::nullopt;
  // Private clouds use the same names for other machines. A real node may report half the vCPUs if
  // SMT is off, and it reports less memory than it was sold with.
  constexpr double kMinMemoryShare = 0.7;
  constexpr double kMaxMemoryShare = 1.25;
  const scheduling::MachineSize size = scheduling::machineSizeOf(node);
  const double memory_share = size.memory_gib / type->memory_gib;
  if (size.cpu > type->cpu || 2 * size.cpu < type->cpu || memory_share < kMinMemoryShare ||
      memory_share > kMaxMemoryShare)
    return std::nullopt;
  return type;
}

double listPriceOf(const kubeapi::Node& node) {
  const auto type = machineTypeOf(node);
  if (!type || conventions::isVirtual(node) || conventions::hasAcceleratorLabel(node)) return 0;
  const scheduling::Offering offering = scheduling::offeringOf(node);
  const bool is_ordinary = offering.capacity_type == scheduling::CapacityType::kOnDemand &&
                           offering.os == "linux" && offering.size.gpus == 0;
  return is_ordinary ? type->price : 0;
}

std::string listPriceRegionsOf(std::span<const PricedNode> nodes) {
  std::set<std::string> regions;
  for (const PricedNode& node : nodes) {
    if (!node.isWorker() || node.capacity.listed_nodes == 0) continue;
    if (const auto type = conventions::findMachineType(node.type))
      regions.insert(conventions::priceRegionOf(type->cloud));
  }
  return fmt::format("{}", fmt::join(regions, " and "));
}

}  // namespace stowage::planning
