#include "scheduling/metrics/reservation_metrics.h"

#include "scheduling/algorithm/gangs/gang_amounts.h"

namespace stowage::scheduling {

ReservationMetrics::ReservationMetrics(base::MetricSink& sink) : sink_(sink) {
  for (const ReservationPrecedence& kind : kReservationPrecedence) {
    for (const char* resource : {"cpu", "memory"}) seriesOf(kind.name, resource);
  }
}

ReservationMetrics::Series& ReservationMetrics::seriesOf(std::string_view kind,
                                                         const Symbol& resource) {
  Series& series = series_[{kind, resource}];
  if (series.gauge == nullptr) {
    series.gauge = &sink_.gauge(
        "stowage_scheduler_reserved_resources",
        "Cores, bytes or devices that are reserved for a nomination, a restart, a move or a gang.",
        {{"kind", std::string(kind)}, {"resource", resource.str()}});
  }
  return series;
}

void ReservationMetrics::show(const Nominator& nominator, const ClusterCache& cache, bool leading) {
  for (const auto& [name, reservations] : nominator.nodes()) {
    const placement::NodeIndex node = cache.state().findNode(name);
    if (!leading || node == placement::kNoNode) continue;
    for (const Reservation& each : reservations) {
      for (const auto& [resource, amount] : requestsOf(*each.pod)) {
        // Tenants choose the names in requests, so only those that the node offers become series.
        if (kubeapi::findResource(cache.nodeAt(node).node->allocatable, resource) == nullptr)
          continue;
        seriesOf(each.precedence().name, resource).sum +=
            static_cast<double>(amount) / (resource.view() == "cpu" ? 1000 : 1);
      }
    }
  }
  for (auto& [key, series] : series_) series.gauge->set(std::exchange(series.sum, 0));
}

}  // namespace stowage::scheduling
