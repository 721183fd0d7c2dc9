// SelfCheck: compares the sums that the cache keeps for a node with the node's pods, some nodes at
// a time. It reports a bug of ours before nodes are overfilled for long, and repairs nothing. Used
// by the scheduling thread. Source of the idea: kube-scheduler backend/cache/debugger/comparer.go,
// v1.36.3, which compares on SIGUSR2.
#pragma once

#include <cstddef>

#include "base/metric_sink.h"
#include "placement/cluster_state.h"
#include "scheduling/cache/cluster_cache.h"

namespace stowage::scheduling {

// Whether the node's cached totals match its pods. The cost is linear in its pods and the resources
// in use.
bool nodeAgrees(const ClusterCache& cache, const NodeInfo& info);

class SelfCheck {
 public:
  // step() stops after kNodes nodes, or as soon as the checked nodes have kPods pods in total.
  static constexpr std::size_t kNodes = 500;
  static constexpr std::size_t kPods = 10'000;

  explicit SelfCheck(base::MetricSink& sink);
  // Checks the next nodes; after the last one it starts over.
  void step(const ClusterCache& cache);

 private:
  base::Counter& checked_;
  base::Counter& drifted_;
  placement::NodeIndex next_ = 0;
};

}  // namespace stowage::scheduling
