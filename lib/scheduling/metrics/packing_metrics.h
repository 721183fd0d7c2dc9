// PackingMetrics reports how well the cluster is filled, which kube-scheduler does not: used and
// empty nodes, their price, their allocatable and requested resources, and free resources that pods
// cannot use. A node with only DaemonSet and static pods counts as empty. Only the scheduling
// thread uses it. The gauges are thread safe. packingOf() is linear in the number of nodes.
#pragma once

#include <array>
#include <cstddef>

#include "base/metric_sink.h"
#include "scheduling/cache/cluster_cache.h"
#include "scheduling/plugins/packing/prices.h"

namespace stowage::scheduling {

// Resources that every node has.
inline constexpr std::size_t kPackedResources = 4;  // cpu, memory, ephemeral storage, pods

struct PackingReport {
  struct Nodes {
    double count = 0;
    double cost = 0;
    std::array<double, kPackedResources> allocatable{};  // cores, bytes, bytes, pods
    std::array<double, kPackedResources> requested{};
  };
  Nodes used;
  Nodes empty;
  // Free cpu (cores) and memory (bytes) of used nodes that cannot take one more average pod of the
  // cluster, since they lack another resource.
  std::array<double, 2> stranded{};
};

PackingReport packingOf(const ClusterCache& cache, const PriceArgs& price_args = {});

class PackingMetrics {
 public:
  explicit PackingMetrics(base::MetricSink& sink);
  void show(const PackingReport& report);

 private:
  struct State {
    base::Gauge* nodes = nullptr;
    base::Gauge* cost = nullptr;
    std::array<base::Gauge*, kPackedResources> allocatable{};
    std::array<base::Gauge*, kPackedResources> requested{};
  };
  State used_;
  State empty_;
  std::array<base::Gauge*, 2> stranded_{};
};

}  // namespace stowage::scheduling
