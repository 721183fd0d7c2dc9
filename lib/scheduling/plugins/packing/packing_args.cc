#include "scheduling/plugins/packing/packing_args.h"

#include <algorithm>
#include <string>

#include "config/plugin_args.h"

namespace stowage::scheduling {
namespace {

constexpr const char* kConsolidate = "Consolidate";
constexpr const char* kPack = "Pack";

}  // namespace

void PackingArgs::read(config::ObjectReader& reader) {
  std::string name;
  if (reader.choice("mode", name, {kConsolidate, kPack}))
    mode = name == kPack ? placement::PackingMode::kPack : placement::PackingMode::kConsolidate;
  reader.boolean("spreadReplicas", spread_replicas);
  reader.boolean("packByDuration", pack_by_duration);
  reader.integer("spareCapacityPercent", spare_capacity_percent, std::int64_t{0}, std::int64_t{50});
  prices.read(reader);
  // With a larger quantum all nodes would score the same. `window` is limited below so that old
  // pods stop influencing the score.
  reader.integer("quantum", quantum, std::int64_t{0}, std::int64_t{1'000'000});
  reader.number("imbalanceWeight", imbalance_weight, 0, 1000);
  reader.integer("window", window, std::int64_t{1}, std::int64_t{65'536});
}

void PackingArgs::write(config::YamlWriter& out) const {
  out.text(0, "apiVersion", config::kStowageArgsVersion);
  out.text(0, "mode", mode == placement::PackingMode::kPack ? kPack : kConsolidate);
  out.value(0, "spreadReplicas", spread_replicas);
  // Omit the defaults, because an older kubectl plugin may read this scheduler's snapshot, and
  // refuses unknown fields.
  if (!pack_by_duration) out.value(0, "packByDuration", pack_by_duration);
  if (spare_capacity_percent > 0) out.value(0, "spareCapacityPercent", spare_capacity_percent);
  prices.write(out);
  out.value(0, "quantum", quantum);
  out.value(0, "imbalanceWeight", imbalance_weight);
  out.value(0, "window", window);
}

placement::PackingWeights PackingArgs::weights() const {
  placement::PackingWeights weights = placement::packingWeights(mode);
  if (quantum > 0) weights.quantum = quantum;
  for (auto& stranding : weights.stranding)
    stranding.points *= imbalance_weight / PackingArgs().imbalance_weight;
  weights.spare = static_cast<double>(spare_capacity_percent) / 100;
  weights.window = static_cast<std::size_t>(window);
  return weights;
}

PriceArgs priceArgsOf(std::span<const config::Profile> profiles) {
  for (const config::Profile& profile : profiles) {
    const PriceArgs& prices = profile.args.get<PackingArgs>().prices;
    if (!prices.resources.empty() || prices.listsPrices()) return prices;
  }
  return {};
}

double maxFullnessOf(std::span<const config::Profile> profiles) {
  std::int64_t percent = 0;
  for (const config::Profile& profile : profiles)
    percent = std::max(percent, profile.args.get<PackingArgs>().spare_capacity_percent);
  return static_cast<double>(100 - percent) / 100;
}

bool usesPacking(const config::Profile& profile) {
  return std::ranges::any_of(profile.at(config::ExtensionPoint::kScore),
                             [](const auto& use) { return use.name == "Packing"; });
}

}  // namespace stowage::scheduling
