#include "scheduling/plugins/packing/zone_choice.h"

#include <cmath>
#include <cstdint>
#include <tuple>
#include <vector>

namespace stowage::scheduling {

placement::NodeIndex chooseZone(const ZoneChoice& choice, const KeyDomains& zones,
                                placement::PackingSnapshot& snapshot) {
  using placement::NodeIndex;
  // Nodes of one type differ a little in what they reserve, and so in their price and points.
  constexpr double kSamePrice = 0.01;
  constexpr std::int64_t kSamePoints = 50;
  struct Zone {
    std::int64_t free_slots = 0;
    std::int64_t nodes_in_use = 0;
  };
  const placement::NodeUsage::Node best = snapshot.usageOf(choice.best.node);
  std::vector<Zone> usage(zones.size());
  for (NodeIndex index = 0; index < choice.results.size(); ++index) {
    // The capacity of other pools is of no use to such pods.
    if (choice.results[index].fit == placement::Fit::kUnresolvable) continue;
    const placement::NodeUsage::Node& node = snapshot.usageOf(index);
    if (!node.in_use || node.node_class != best.node_class) continue;
    Zone& zone = usage[zones.of()[index]];
    zone.free_slots += snapshot.meanPodsThatFit(node);
    ++zone.nodes_in_use;
  }
  const auto rank = [&](NodeIndex node) {
    const Zone& zone = usage[zones.of()[node]];
    return std::tuple(choice.exposure == nullptr ? 0 : choice.exposure->on(node), zone.free_slots,
                      zone.nodes_in_use);
  };
  NodeIndex chosen = choice.best.node;
  for (const placement::ScoredNode& other : choice.equals) {
    if (std::abs(other.tie - choice.best.tie) > kSamePoints) continue;
    const placement::NodeUsage::Node& node = snapshot.usageOf(other.node);
    if (!node.in_use && std::abs(node.price - best.price) <= kSamePrice * best.price &&
        rank(other.node) < rank(chosen))
      chosen = other.node;
  }
  return chosen;
}

}  // namespace stowage::scheduling
