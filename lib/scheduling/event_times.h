// EventTimes measures how long the scheduling thread takes to handle a cluster event, for the
// metric scheduler_event_handling_duration_seconds. It samples one input in ten. Only the
// scheduling thread uses it, and the clock and the sink must outlive it. The name, buckets and
// labels are from kube-scheduler's metrics/metrics.go and eventhandlers.go, v1.36.3.
#pragma once

#include <cstdint>
#include <string_view>
#include <unordered_map>

#include "base/clock.h"
#include "base/metric_sink.h"
#include "scheduling/scheduler_input.h"

namespace stowage::scheduling {

// Returns the value of the metric label `event` as a static string, or "" if the input is not
// measured. A node update is always "NodeUpdate", whereas kube-scheduler names what changed.
std::string_view eventLabel(const SchedulerInput& input);

class EventTimes {
 public:
  EventTimes(base::MetricSink& sink, const base::Clock& clock);
  EventTimes(const EventTimes&) = delete;
  EventTimes& operator=(const EventTimes&) = delete;

  // Calls `handle`, and measures one call in ten.
  template <typename Handle>
  void measure(const SchedulerInput& input, const Handle& handle) {
    if (++calls_ % kOneIn != 0) return handle();
    const std::string_view label = eventLabel(input);
    const base::SteadyTime begin = clock_.now();
    handle();
    if (!label.empty()) observe(label, clock_.now() - begin);
  }

 private:
  static constexpr std::uint32_t kOneIn = 10;
  base::Histogram& histogram(std::string_view label);
  void observe(std::string_view label, base::Duration time);

  base::MetricSink& sink_;
  const base::Clock& clock_;
  std::uint32_t calls_ = 0;
  std::unordered_map<std::string_view, base::Histogram*> by_label_;
};

}  // namespace stowage::scheduling
