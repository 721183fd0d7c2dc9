#include "placement/packing/stranding.h"

#include <algorithm>
#include <limits>

namespace stowage::placement {
namespace {

// Returns 1 for the resource that runs out first, and about a half for one that lasts a tenth
// longer. The transition is gradual because the mix of pods is known only roughly.
double shortageOf(double pods, double fewest_pods) {
  const double square = (fewest_pods / pods) * (fewest_pods / pods);
  return square * square * square * square;
}

}  // namespace

double strandedBy(const ResourceScale& scale, const NodeUsage::Node& node,
                  const ResourceScale::Amounts& pod, const PackingWeights::Stranding& weights) {
  // How many mean pods fit by one resource: on the empty node, without the pod, and with it.
  struct PodsThatFit {
    double empty, before, after;
    bool accelerator;
  };
  constexpr double kMany = std::numeric_limits<double>::max() / 1024;
  const ResourceScale::Amounts& mean = scale.meanPod(node.node_class);
  std::array<PodsThatFit, ResourceScale::kMaxResources> all;
  std::size_t count = 0;
  PodsThatFit fewest{kMany, kMany, kMany, false};
  for (std::size_t r = 0; r < scale.resources().size(); ++r) {
    if (mean[r] <= 0 || node.allocatable[r] <= 0) continue;
    const double each = 1 / mean[r];
    const PodsThatFit& pods = all[count++] = {node.allocatable[r] * each, node.free[r] * each,
                                              std::max(node.free[r] - pod[r], 0.0) * each,
                                              scale.resources()[r].accelerator};
    fewest.empty = std::min(fewest.empty, pods.empty);
    fewest.before = std::min(fewest.before, pods.before);
    fewest.after = std::min(fewest.after, pods.after);
  }
  double stranded = 0;
  double total_weight = 0;
  for (const PodsThatFit& pods : std::span(all).first(count)) {
    double weight = pods.accelerator ? 1 : 0;
    if (node.node_class == kPlain) weight = shortageOf(pods.empty, fewest.empty);
    const double forgiven = weights.forgives_remainder ? pods.empty - fewest.empty + 1 : 0;
    const auto unusable = [&](double own, double scarcest) {
      return std::max(own - weights.tolerance * scarcest - forgiven, 0.0);
    };
    stranded +=
        weight * (unusable(pods.after, fewest.after) - unusable(pods.before, fewest.before));
    total_weight += weight;
  }
  return total_weight > 0 ? stranded / total_weight : 0;
}

}  // namespace stowage::placement
