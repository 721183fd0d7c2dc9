#include "placement/packing/stranding.h"

#include <algorithm>
#include <limits>

namespace stowage::placement {
namespace {

// 1 for the resource that runs out first, and half for one of which there is a tenth more: the mix
// of pods is known only roughly.
double shortageOf(double places, double fewest_places) {
  const double square = (fewest_places / places) * (fewest_places / places);
  return square * square * square * square;
}

}  // namespace

double strandedBy(const ResourceScale& scale, const NodeUsage::Node& node,
                  const ResourceScale::Amounts& pod, const PackingWeights::Stranding& weights) {
  // How many mean pods each resource has room for.
  struct Places {
    double empty, before, after;
    bool accelerator;
  };
  constexpr double kMany = std::numeric_limits<double>::max() / 1024;
  const ResourceScale::Amounts& mean = scale.meanPod(node.node_class);
  std::array<Places, ResourceScale::kMaxResources> all;
  std::size_t count = 0;
  Places fewest{kMany, kMany, kMany, false};
  for (std::size_t r = 0; r < scale.resources().size(); ++r) {
    if (mean[r] <= 0 || node.allocatable[r] <= 0) continue;
    const double each = 1 / mean[r];
    const Places& places = all[count++] = {node.allocatable[r] * each, node.free[r] * each,
                                           std::max(node.free[r] - pod[r], 0.0) * each,
                                           scale.resources()[r].accelerator};
    fewest.empty = std::min(fewest.empty, places.empty);
    fewest.before = std::min(fewest.before, places.before);
    fewest.after = std::min(fewest.after, places.after);
  }
  double stranded = 0;
  double total_weight = 0;
  for (const Places& places : std::span(all).first(count)) {
    double weight = places.accelerator ? 1 : 0;
    if (node.node_class == kPlain) weight = shortageOf(places.empty, fewest.empty);
    const double forgiven = weights.forgives_remainder ? places.empty - fewest.empty + 1 : 0;
    const auto unusable = [&](double own, double scarcest) {
      return std::max(own - weights.tolerance * scarcest - forgiven, 0.0);
    };
    stranded +=
        weight * (unusable(places.after, fewest.after) - unusable(places.before, fewest.before));
    total_weight += weight;
  }
  return total_weight > 0 ? stranded / total_weight : 0;
}

}  // namespace stowage::placement
