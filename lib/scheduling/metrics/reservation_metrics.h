// ReservationMetrics reports the capacity that is reserved for specific pods. Other pods cannot use
// it, although autoscalers see it as unused. Used by the scheduling thread; the sink outlives it.
#pragma once

#include <map>
#include <utility>

#include "base/metric_sink.h"
#include "scheduling/cache/cluster_cache.h"
#include "scheduling/queue/nominator.h"

namespace stowage::scheduling {

class ReservationMetrics {
 public:
  explicit ReservationMetrics(base::MetricSink& sink);

  void show(const Nominator& nominator, const ClusterCache& cache, bool leading);

 private:
  struct Series {
    base::Gauge* gauge = nullptr;
    double sum = 0;
  };
  Series& seriesOf(std::string_view kind, const Symbol& resource);

  base::MetricSink& sink_;
  std::map<std::pair<std::string_view, Symbol>, Series> series_;
};

}  // namespace stowage::scheduling
