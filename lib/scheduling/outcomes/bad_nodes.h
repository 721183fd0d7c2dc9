// BadNodes reports nodes on which pods fail although their workloads run on other nodes. It writes
// a node event, a log line and a gauge. Only the scheduling thread uses it.
#pragma once

#include <array>
#include <set>
#include <string>

#include "base/clock.h"
#include "base/metric_sink.h"
#include "scheduling/cache/cluster_cache.h"
#include "scheduling/outcomes/node_outcomes.h"
#include "scheduling/ports.h"

namespace stowage::scheduling {

class BadNodes {
 public:
  BadNodes(NodeOutcomes& outcomes, base::MetricSink& metrics);

  // Reports the nodes that it has not reported yet. A standby replica shows zeros and sends no
  // events. `events` may be null.
  void report(bool leading, const ClusterCache& cache, base::SteadyTime now, EventSink* events,
              const std::string& scheduler_name);

 private:
  NodeOutcomes& outcomes_;
  std::array<base::Gauge*, 3> counts_{};  // by NodeOutcomes::Scope
  std::set<Symbol> reported_;
};

}  // namespace stowage::scheduling
