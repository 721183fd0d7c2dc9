// IdleGangGauges exports the requests of each gang that has fewer pods than its minimum. Thread
// safe. The metrics registry must not be rendered after this object is destroyed.
#pragma once

#include <utility>
#include <vector>

#include "base/mutex.h"
#include "scheduling/ports.h"
#include "serving/metrics_registry.h"

namespace stowage::scheduler_cmd {

class IdleGangGauges final : public scheduling::GangGauges {
 public:
  explicit IdleGangGauges(serving::MetricsRegistry& metrics) {
    metrics.collectSeries(
        {{base::MetricType::kGauge, kName, kHelp, {"gang_namespace", "gang", "resource"}, {}}},
        [this] { return std::vector{family()}; });
  }

  void show(std::vector<scheduling::IdleGang> gangs) override {
    const base::MutexLock lock(mutex_);
    gangs_ = std::move(gangs);
  }

 private:
  static constexpr const char* kName = "stowage_scheduler_pod_group_idle_requests";
  static constexpr const char* kHelp =
      "What the members on nodes request, for at most 200 gangs below their minimum: pods, cores, "
      "bytes or devices.";

  serving::SeriesFamily family() const {
    serving::SeriesFamily family{kName, kHelp, {}};
    const base::MutexLock lock(mutex_);
    for (const scheduling::IdleGang& gang : gangs_) {
      for (const auto& [resource, amount] : gang.requests) {
        family.series.emplace_back(
            base::MetricLabels{{"gang_namespace", gang.ns.str()},
                               {"gang", gang.name.str()},
                               {"resource", resource.str()}},
            static_cast<double>(amount) / (resource.view() == "cpu" ? 1000 : 1));
      }
    }
    return family;
  }

  mutable base::Mutex mutex_;
  std::vector<scheduling::IdleGang> gangs_ GUARDED_BY(mutex_);
};

}  // namespace stowage::scheduler_cmd
