#include "replay/policies/packing.h"

#include <algorithm>
#include <memory>

namespace stowage::replay {
namespace {

class AcceptedKinds final : public placement::AcceptedNodes {
 public:
  AcceptedKinds(const Cluster& cluster, std::uint32_t shape) : cluster_(cluster), shape_(shape) {}
  [[nodiscard]] bool accepts(NodeIndex node) const override {
    return cluster_.accepts(shape_, node);
  }

 private:
  const Cluster& cluster_;
  const std::uint32_t shape_;
};

}  // namespace

Packing::Packing(Cluster& cluster, const placement::PackingWeights& weights)
    : cluster_(cluster), labels_(1), score_(cluster.state(), *this, weights, cluster.devices()) {
  const Workload& workload = cluster.workload();
  for (std::uint32_t shape = 0; shape < workload.shapes.size(); ++shape) {
    std::uint64_t key = 0;
    for (const Workload::Kind kind : workload.shapes[shape].kinds)
      key = (key + kind + 1) * 0x9e3779b97f4a7c15ULL;
    selections_.push_back(
        {key, [&cluster, shape] { return std::make_shared<AcceptedKinds>(cluster, shape); }});
  }
  for (const Workload::Node& node : workload.nodes)
    labels_[0].push_back(
        static_cast<std::uint8_t>(std::min<std::size_t>(node.kind, kMaxPools - 1)));
}

void Packing::occupancyOf(NodeIndex node, Occupancy& out) const {
  out.workload_pods = cluster_.state().requested(placement::kPods, node);
}

void Packing::visitWorkloadPods(const VisitPod& visit) const {
  for (std::uint32_t shape = 0; shape < selections_.size(); ++shape) {
    for (std::uint32_t pod = 0; pod < cluster_.running(shape); ++pod)
      visit(cluster_.requests(shape), selections_[shape]);
  }
}

double Packing::weightOf(placement::ResourceId resource) const {
  const std::vector<double>& weights = cluster_.workload().weights;
  for (std::size_t r = 0; r < weights.size(); ++r) {
    if (cluster_.resource(r) == resource) return weights[r];
  }
  return 0;
}

double Packing::priceOf(NodeIndex node) const {
  return cluster_.workload().costOf(cluster_.workload().nodes[node].amounts);
}

}  // namespace stowage::replay
