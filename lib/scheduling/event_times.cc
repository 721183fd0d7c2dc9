#include "scheduling/event_times.h"

#include <array>
#include <string>
#include <variant>

namespace stowage::scheduling {
namespace {

using EventLabels = std::array<std::string_view, 3>;  // add, update, delete

constexpr EventLabels kAssigned = {"AssignedPodAdd", "AssignedPodUpdate", "AssignedPodDelete"};
constexpr EventLabels kUnscheduled = {"UnscheduledPodAdd", "UnscheduledPodUpdate",
                                      "UnscheduledPodDelete"};
constexpr EventLabels kNode = {"NodeAdd", "NodeUpdate", "NodeDelete"};

std::string_view labelOf(const PodChange& change) {
  if (change.latest() == nullptr) return "";
  const EventLabels& labels = change.latest()->spec.node_name.empty() ? kUnscheduled : kAssigned;
  if (change.after == nullptr) return labels[2];
  // The update that gives a pod its node counts as AssignedPodAdd.
  const bool known = change.before != nullptr &&
                     change.before->spec.node_name.empty() == change.after->spec.node_name.empty();
  return labels[known ? 1 : 0];
}

template <typename T>
std::string_view labelOf(const ObjectChange<T>& change) {
  return changeLabel(change);
}

}  // namespace

std::string_view eventLabel(const SchedulerInput& input) {
  const auto* resource = std::get_if<ResourceChange>(&input);
  if (resource == nullptr) return "";
  return std::visit([](const auto& change) { return labelOf(change); }, *resource);
}

EventTimes::EventTimes(base::MetricSink& sink, const base::Clock& clock)
    : sink_(sink), clock_(clock) {
  for (const EventLabels& labels : {kUnscheduled, kAssigned, kNode}) {
    for (const std::string_view label : labels) histogram(label);
  }
}

base::Histogram& EventTimes::histogram(std::string_view label) {
  base::Histogram*& known = by_label_[label];
  if (known == nullptr) {
    known =
        &sink_.histogram("scheduler_event_handling_duration_seconds",
                         "Event handling latency in seconds; one event in ten is measured.",
                         {{"event", std::string(label)}}, base::exponentialBuckets(0.0001, 2, 12));
  }
  return *known;
}

void EventTimes::observe(std::string_view label, base::Duration time) {
  histogram(label).observe(base::inSeconds(time));
}

}  // namespace stowage::scheduling
