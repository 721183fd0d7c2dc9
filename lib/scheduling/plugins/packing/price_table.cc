#include "scheduling/plugins/packing/price_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "base/text.h"
#include "conventions/node_labels.h"
#include "kubeapi/resources.h"
#include "scheduling/plugins/packing/prices.h"

namespace stowage::scheduling {
namespace {

// The kernel and the firmware hide a few percent of the memory from the kubelet. If only the
// allocatable memory is known, the system reservation is missing as well.
double advertisedMemory(double gib, bool is_capacity) {
  const double max_hidden = is_capacity ? 0.09 : 0.15;
  if (is_capacity && gib == std::floor(gib)) return gib;
  const double power = std::exp2(std::ceil(std::log2(gib)));
  for (const double usual : {0.75 * power, power}) {
    if (gib <= usual && gib >= (1 - max_hidden) * usual) return usual;
  }
  return std::ceil(gib);
}

void readCapacityType(config::ObjectReader& reader, CapacityType& type) {
  reader.describePattern("capacityType", "on-demand|spot|reserved",
                         config::ObjectReader::LetterCase::kAny);
  std::string name;
  if (!reader.text("capacityType", name)) return;
  for (const auto each : {CapacityType::kOnDemand, CapacityType::kSpot, CapacityType::kReserved}) {
    if (base::lowerCase(name) == capacityTypeName(each)) type = each;
  }
  if (type == CapacityType::kAny)
    reader.problem("capacityType", "is " + base::jsonString(name),
                   "give on-demand, spot or reserved");
}

NodePrice readNodePrice(config::ObjectReader& reader) {
  const auto text = [&](const char* field, std::string& value) {
    if (reader.text(field, value)) value = base::lowerCase(value);
  };
  const auto number = [&](const char* field, double& value) {
    // A valid number replaces a wrong one, so that the mistake is reported only once.
    if (!reader.number(field, value, 0, 1e9) && reader.any(field) != nullptr) value = 1;
  };
  NodePrice entry;
  text("instanceType", entry.instance_type);
  readCapacityType(reader, entry.capacity_type);
  text("region", entry.region);
  text("os", entry.os);
  number("cpu", entry.size.cpu);
  number("memoryGiB", entry.size.memory_gib);
  number("gpus", entry.size.gpus);
  number("price", entry.price);
  if (entry.price == 0) reader.problem("price", "is missing or 0", "give a price above 0");
  if (!entry.size.isKnown() && entry.size != MachineSize())
    reader.problem("cpu", "the size is incomplete", "give both cpu and memoryGiB");
  reader.finish();
  return entry;
}

}  // namespace

const char* capacityTypeName(CapacityType type) {
  if (type == CapacityType::kAny) return "";
  if (type == CapacityType::kOnDemand) return "on-demand";
  return type == CapacityType::kSpot ? "spot" : "reserved";
}

bool MachineSize::isSimilarTo(const MachineSize& other) const {
  constexpr double kTolerance = 1.15;
  return cpu == other.cpu && gpus == other.gpus && memory_gib <= kTolerance * other.memory_gib &&
         other.memory_gib <= kTolerance * memory_gib;
}

MachineSize machineSizeOf(const kubeapi::Node& node) {
  static const Prices weights;
  static const double gpu_weight = weights.weightOf("nvidia.com/gpu");
  MachineSize size;
  for (const auto& [name, allocatable] : node.allocatable) {
    const kubeapi::Quantity* capacity = kubeapi::findResource(node.capacity, name);
    const auto amount = static_cast<double>(kubeapi::amountOf(
        name, capacity != nullptr && *capacity > allocatable ? *capacity : allocatable));
    if (name.view() == "cpu") {
      size.cpu = std::ceil(amount / 1000);
    } else if (name.view() == "memory") {
      size.memory_gib = advertisedMemory(amount / (1 << 30), capacity != nullptr);
    } else {
      size.gpus += amount * weights.weightOf(name.view()) / gpu_weight;
    }
  }
  size.gpus = std::ceil(size.gpus);
  return size;
}

Offering offeringOf(const kubeapi::Node& node) {
  CapacityType capacity_type = CapacityType::kOnDemand;
  if (conventions::isSpot(node)) capacity_type = CapacityType::kSpot;
  if (conventions::isPrepaid(node)) capacity_type = CapacityType::kReserved;
  return {.instance_type = base::lowerCase(conventions::instanceTypeOf(node)),
          .capacity_type = capacity_type,
          .region = base::lowerCase(conventions::regionOf(node)),
          .os = conventions::platformOf(node).starts_with("windows") ? "windows" : "linux",
          .size = machineSizeOf(node)};
}

int specificityOf(const Offering& price, const Offering& node) {
  if ((price.region != node.region && !price.region.empty() && !node.region.empty()) ||
      (price.os != node.os && !price.os.empty()) ||
      (price.size.isKnown() && !price.size.isSimilarTo(node.size)))
    return 0;
  int rating = price.capacity_type == CapacityType::kOnDemand ? 1 : 0;
  if (price.capacity_type == CapacityType::kAny) rating = 2;
  if (price.capacity_type == node.capacity_type) rating = 3;
  if (rating == 0) return 0;
  // Each criterion outweighs all that follow it.
  for (const bool is_met : {price.size.isKnown(), price.os == node.os, price.region == node.region,
                            price.size == node.size})
    rating = 2 * rating + (is_met ? 1 : 0);
  return rating;
}

PriceTable::PriceTable(std::vector<NodePrice> entries) : entries_(std::move(entries)) {
  std::ranges::stable_sort(entries_, {}, &NodePrice::instance_type);
}

std::shared_ptr<const PriceTable> PriceTable::read(config::ObjectReader& reader) {
  std::vector<NodePrice> entries;
  std::set<Offering> seen;
  reader.objects("nodePrices", [&](const config::YamlNode& item, const std::string& path) {
    config::ObjectReader fields(item, path, reader.problems());
    entries.push_back(readNodePrice(fields));
    if (!seen.insert(entries.back()).second)
      fields.problem("price", "is the second price for the same nodes", "keep one entry");
  });
  return entries.empty() ? nullptr : std::make_shared<const PriceTable>(std::move(entries));
}

void PriceTable::write(config::YamlWriter& out) const {
  out.line(0, "nodePrices:");
  for (const NodePrice& entry : entries_) {
    std::string fields;
    const auto text = [&](const char* field, std::string_view value) {
      if (!value.empty()) fields += fmt::format("{}: {}, ", field, base::jsonString(value));
    };
    text("instanceType", entry.instance_type);
    text("capacityType", capacityTypeName(entry.capacity_type));
    text("region", entry.region);
    text("os", entry.os);
    if (entry.size.isKnown()) {
      fields += fmt::format("cpu: {}, memoryGiB: {}, gpus: {}, ", entry.size.cpu,
                            entry.size.memory_gib, entry.size.gpus);
    }
    out.line(0, fmt::format("- {{{}price: {}}}", fields, entry.price));
  }
}

const NodePrice* PriceTable::find(const kubeapi::Node& node) const {
  const Offering offering = offeringOf(node);
  const NodePrice* best = nullptr;
  int highest = 0;
  for (auto entry = std::ranges::lower_bound(entries_, offering.instance_type, {},
                                             &NodePrice::instance_type);
       entry != entries_.end() && entry->instance_type == offering.instance_type; ++entry) {
    const int specificity = specificityOf(*entry, offering);
    if (specificity <= highest) continue;
    best = &*entry;
    highest = specificity;
  }
  return best;
}

}  // namespace stowage::scheduling
