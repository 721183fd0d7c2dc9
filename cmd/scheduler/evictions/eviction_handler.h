// EvictionHandler answers the requests of the eviction webhook by the rules of
// rebalancing/eviction_holds.h, and reports its answers. Thread safe. Its arguments outlive it.
#pragma once

#include <array>
#include <memory>

#include "cmd/scheduler/evictions/admission_review.h"
#include "cmd/scheduler/evictions/attempt_recorder.h"
#include "cmd/scheduler/evictions/eviction_caches.h"
#include "rebalancing/eviction_holds.h"
#include "serving/http_exchange.h"

namespace stowage::scheduler_cmd {

struct EvictionMetrics {
  explicit EvictionMetrics(base::MetricSink& metrics);

  std::array<base::Counter*, 5> by_result{};  // The index is an EvictionVerdict::Result.
  base::Counter& invalid;
  base::Counter& holds;
  base::Histogram& duration;
};

class EvictionHandler {
 public:
  EvictionHandler(const EvictionCaches& caches, AttemptRecorder& recorder, base::Clock& clock,
                  scheduling::EventSink& events, base::MetricSink& metrics)
      : caches_(caches), recorder_(recorder), clock_(clock), events_(events), metrics_(metrics) {}

  serving::HttpReply answer(std::string_view body, const config::SchedulerConfig& config);

 private:
  [[nodiscard]] std::string selfTestWarning(const config::SchedulerConfig& config) const;
  rebalancing::EvictionVerdict decide(const kubeapi::PodPtr& pod,
                                      const config::SchedulerConfig& config);
  std::string review(const EvictionRequest& request, const config::SchedulerConfig& config);

  const EvictionCaches& caches_;
  AttemptRecorder& recorder_;
  base::Clock& clock_;
  scheduling::EventSink& events_;
  EvictionMetrics metrics_;
};

}  // namespace stowage::scheduler_cmd
