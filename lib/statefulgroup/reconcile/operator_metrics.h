// OperatorMetrics: counts what reconciles do, over all groups. Thread safety: all methods from any
// thread. Ownership: the sink outlives it.
#pragma once

#include <array>
#include <cstdint>

#include "base/metric_sink.h"
#include "statefulgroup/plan/actions.h"
#include "statefulgroup/ports.h"
#include "statefulgroup/reconcile/actions/action_result.h"
#include "statefulgroup/status/flights.h"

namespace stowage::statefulgroup {

class OperatorMetrics {
 public:
  // The check that denied a disruption.
  enum class Guard : std::uint8_t { kBudget, kFloor, kHook };

  explicit OperatorMetrics(base::MetricSink& sink);

  // Counts a finished action, unless it is internal bookkeeping.
  void count(const Step& step, ActionResult::End end);
  void evicted(const Answer& answer);
  void denied(Guard guard);
  void skippedAsStale() { stale_skips_.increment(); }
  // Counts the replacement of a lost volume.
  void replaced();
  // Records the duration of an operation on a member.
  void ended(const EndedOperation& in_flight);
  // Records the duration of a group's volume expansion.
  void ended(const EndedExpansion& expansion);
  // An object was read from the API server, not from a cache.
  void readLive(Resource resource);

 private:
  static constexpr std::size_t kOperations = 8;
  static constexpr std::size_t kResults = 4;
  static constexpr std::size_t kMeasured = 6;
  static constexpr std::size_t kResources = static_cast<std::size_t>(Resource::kQuotas) + 1;

  void took(std::size_t measured, bool success, base::Duration time);
  void makeDurations(base::MetricSink& sink);
  void makeLiveReads(base::MetricSink& sink);

  std::array<std::array<base::Counter*, kResults>, kOperations> operations_{};
  std::array<base::Counter*, 4> evictions_{};
  std::array<base::Counter*, 3> guards_{};
  std::array<std::array<base::Histogram*, 2>, kMeasured> durations_{};  // abandoned, success
  std::array<base::Counter*, kResources> live_reads_{};
  base::Counter& stale_skips_;
};

}  // namespace stowage::statefulgroup
