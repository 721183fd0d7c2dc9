// EvictionHandler answers the eviction webhook's requests according to the rules in
// drains/eviction_holds.h, and reports the results in metrics and events. It is thread safe. The
// constructor's arguments must outlive it.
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

// DroppedCalls is the metric sink of the webhook's HTTPS server. It counts dropped connections as
// webhook errors, because the API server may then allow the eviction. It discards all other
// metrics, because stowage_serving_* describes only the scheduler's main HTTPS port.
class DroppedCalls final : public base::MetricSink {
 public:
  explicit DroppedCalls(base::MetricSink& metrics);

  base::Counter& counter(const std::string& name, const std::string& help,
                         const base::MetricLabels& labels) override;
  base::Gauge& gauge(const std::string& name, const std::string& help,
                     const base::MetricLabels& labels) override {
    return base::nullMetricSink().gauge(name, help, labels);
  }
  base::Histogram& histogram(const std::string& name, const std::string& help,
                             const base::MetricLabels& labels,
                             const std::vector<double>& buckets) override {
    return base::nullMetricSink().histogram(name, help, labels, buckets);
  }

 private:
  base::Counter& errors_;
};

class EvictionHandler {
 public:
  EvictionHandler(const EvictionCaches& caches, drains::EvictionReviewer& reviewer,
                  base::Clock& clock, base::MetricSink& metrics)
      : caches_(caches), reviewer_(reviewer), clock_(clock), metrics_(metrics) {}

  serving::HttpReply answer(std::string_view body, const config::SchedulerConfig& config);
  // Handles the webhook's second registration. The chart registers the webhook twice, because the
  // API server does not retry a failed call. This call makes the same decision as answer(), but
  // does not report it and does not respond to the self-test.
  serving::HttpReply answerBackup(std::string_view body, const config::SchedulerConfig& config);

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
