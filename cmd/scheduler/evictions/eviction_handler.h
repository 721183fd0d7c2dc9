// EvictionHandler answers the requests of the eviction webhook by the rules of
// drains/eviction_holds.h, and reports its answers. Thread safe. Its arguments outlive it.
#pragma once

#include <array>
#include <memory>

#include "cmd/scheduler/evictions/admission_review.h"
#include "cmd/scheduler/evictions/eviction_caches.h"
#include "drains/eviction_reviewer.h"
#include "serving/http_exchange.h"

namespace stowage::scheduler_cmd {

struct EvictionMetrics {
  explicit EvictionMetrics(base::MetricSink& metrics);

  std::array<base::Counter*, 5> by_result{};  // The index is an EvictionVerdict::Result.
  base::Counter& invalid;
  base::Histogram& duration;
};

class EvictionHandler {
 public:
  EvictionHandler(const EvictionCaches& caches, drains::EvictionReviewer& reviewer,
                  base::Clock& clock, base::MetricSink& metrics)
      : caches_(caches), reviewer_(reviewer), clock_(clock), metrics_(metrics) {}

  serving::HttpReply answer(std::string_view body, const config::SchedulerConfig& config);

 private:
  [[nodiscard]] std::string selfTestWarning(const config::SchedulerConfig& config) const;
  drains::EvictionVerdict decide(const kubeapi::PodPtr& pod, const config::SchedulerConfig& config);
  std::string review(const EvictionRequest& request, const config::SchedulerConfig& config);

  const EvictionCaches& caches_;
  drains::EvictionReviewer& reviewer_;
  base::Clock& clock_;
  EvictionMetrics metrics_;
};

}  // namespace stowage::scheduler_cmd
