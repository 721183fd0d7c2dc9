#include "scheduling/metrics/packing_metrics.h"

#include <algorithm>
#include <string>

#include "scheduling/plugins/packing/cache_facts.h"

namespace stowage::scheduling {
namespace {

using placement::ClusterState;
using placement::NodeIndex;
using placement::ResourceId;

constexpr std::array<const char*, kPackedResources> kNames = {"cpu", "memory", "ephemeral-storage",
                                                              "pods"};
constexpr std::array<ResourceId, kPackedResources> kDimensions = {
    placement::kCpu, placement::kMemory, placement::kEphemeralStorage, placement::kPods};
// Cpu is kept in thousandths of a core.
constexpr std::array<double, kPackedResources> kUnits = {1000, 1, 1, 1};
// The resources that an average pod needs, as indexes into kNames: cpu, memory and pods.
constexpr std::array<std::size_t, 3> kNeeds = {0, 1, 3};

bool isUsed(const NodeInfo& info) {
  return std::any_of(info.pods.begin(), info.pods.end(),
                     [](const CachedPod* pod) { return pod->role != PodRole::kDaemon; });
}

using PackedAmounts = std::array<double, kPackedResources>;

// A free amount is negative if the node's pods request more than is allocatable.
PackedAmounts freeOf(const ClusterState& state, NodeIndex node) {
  PackedAmounts free{};
  for (std::size_t r = 0; r < kPackedResources; ++r)
    free[r] = static_cast<double>(state.free(kDimensions[r], node)) / kUnits[r];
  return free;
}

bool lacksAnother(const PackedAmounts& free, const PackedAmounts& typical, std::size_t resource) {
  return std::any_of(kNeeds.begin(), kNeeds.end(), [&](std::size_t need) {
    return need != resource && free[need] < typical[need];
  });
}

}  // namespace

PackingReport packingOf(const ClusterCache& cache, const PriceArgs& price_args) {
  const Prices prices = pricesIn(cache, price_args);
  const ClusterState& state = cache.state();
  PackingReport report;
  std::vector<NodeIndex> used;
  for (NodeIndex node = 0; node < state.slots(); ++node) {
    if (!state.present(node)) continue;
    const bool is_used = isUsed(cache.nodeAt(node));
    if (is_used) used.push_back(node);
    PackingReport::Nodes& nodes = is_used ? report.used : report.empty;
    ++nodes.count;
    nodes.cost += prices.of(*cache.nodeAt(node).node);
    for (std::size_t r = 0; r < kPackedResources; ++r) {
      nodes.allocatable[r] +=
          static_cast<double>(state.allocatable(kDimensions[r], node)) / kUnits[r];
      nodes.requested[r] += static_cast<double>(state.requested(kDimensions[r], node)) / kUnits[r];
    }
  }
  const double pods = report.used.requested[3];
  if (pods <= 0) return report;
  PackedAmounts typical{};
  for (std::size_t r = 0; r < kPackedResources; ++r) typical[r] = report.used.requested[r] / pods;
  for (const NodeIndex node : used) {
    const PackedAmounts free = freeOf(state, node);
    for (std::size_t r = 0; r < report.stranded.size(); ++r) {
      if (lacksAnother(free, typical, r)) report.stranded[r] += std::max(0.0, free[r]);
    }
  }
  return report;
}

PackingMetrics::PackingMetrics(base::MetricSink& sink) {
  const auto open = [&sink](State& state, const std::string& name) {
    state.nodes = &sink.gauge("stowage_packing_nodes",
                              "Nodes by state: used (at least one pod that is neither static nor "
                              "of a DaemonSet) or empty.",
                              {{"state", name}});
    state.cost = &sink.gauge("stowage_packing_cost",
                             "Price of used and empty nodes, by the prices in the "
                             "arguments of Packing: by default cores + GiB / 8 + 32 for each GPU.",
                             {{"state", name}});
    for (std::size_t r = 0; r < kPackedResources; ++r) {
      const base::MetricLabels labels = {{"resource", kNames[r]}, {"state", name}};
      state.allocatable[r] = &sink.gauge(
          "stowage_packing_allocatable",
          "Allocatable resources of used and empty nodes: cores, bytes or number of pods.", labels);
      state.requested[r] = &sink.gauge(
          "stowage_packing_requested",
          "Requests of the pods on used and empty nodes: cores, bytes or number of pods.", labels);
    }
  };
  open(used_, "used");
  open(empty_, "empty");
  for (std::size_t r = 0; r < stranded_.size(); ++r) {
    stranded_[r] = &sink.gauge("stowage_packing_stranded",
                               "Free cores or bytes on used nodes that lack another resource for "
                               "one more average pod of the cluster.",
                               {{"resource", kNames[r]}});
  }
}

void PackingMetrics::show(const PackingReport& report) {
  const auto set = [](const State& state, const PackingReport::Nodes& nodes) {
    state.nodes->set(nodes.count);
    state.cost->set(nodes.cost);
    for (std::size_t r = 0; r < kPackedResources; ++r) {
      state.allocatable[r]->set(nodes.allocatable[r]);
      state.requested[r]->set(nodes.requested[r]);
    }
  };
  set(used_, report.used);
  set(empty_, report.empty);
  for (std::size_t r = 0; r < stranded_.size(); ++r) stranded_[r]->set(report.stranded[r]);
}

}  // namespace stowage::scheduling
