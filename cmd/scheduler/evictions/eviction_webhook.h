// EvictionWebhook runs the validating webhook for pods/eviction. Every replica runs the HTTPS
// server and the thread that records delayed evictions on their pods. Only the leader runs the
// self-test. A failure in any of these does not stop scheduling.
//
// It is thread safe. Its dependencies must outlive it, and the watches must be stopped before it is
// destroyed.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <thread>

#include "cmd/scheduler/config/options.h"
#include "cmd/scheduler/evictions/eviction_handler.h"
#include "cmd/scheduler/watch/degraded_features.h"
#include "serving/https_server.h"

namespace stowage::scheduler_cmd {

class EvictionWebhook final : private k8sclient::CacheHandler<kubeapi::Pod> {
 public:
  struct Dependencies {
    k8sclient::ApiClient& api;
    base::Clock& clock;
    base::MetricSink& metrics;
    scheduling::EventSink& events;
    Watches& watches;
    ControllerWatches& controllers;
    NodeClaimWatch& node_claims;
    DegradedFeatures& degraded;
    serving::HealthRegistry& health;
    serving::AccessReviewer& reviewer;
    std::function<std::shared_ptr<const config::SchedulerConfig>()> config;
    const std::atomic<bool>& leads;
    // True unless the webhook's self-test fails. It starts as true, so that a new leader does not
    // start replacement pods for a node that is only cordoned.
    std::atomic<bool>& works;
  };

  // Registers the webhook's metrics, which dashboards expect even if the webhook is off.
  static void announceMetrics(base::MetricSink& metrics);

  // Starts the threads.
  EvictionWebhook(const Options& options, Dependencies dependencies);
  ~EvictionWebhook() override { stop(); }
  EvictionWebhook(const EvictionWebhook&) = delete;
  EvictionWebhook& operator=(const EvictionWebhook&) = delete;

  void stop();

 private:
  void onUpdate(const kubeapi::PodPtr& before, const kubeapi::PodPtr& after) override;
  void keepServing();
  void supervise(const std::stop_token& stop);

  const Dependencies deps_;
  EvictionCaches caches_;
  drains::EvictionReviewer reviewer_;
  EvictionHandler handler_;
  DroppedCalls dropped_calls_;
  serving::HttpsServer server_;
  std::jthread recording_;
  std::jthread supervising_;
};

}  // namespace stowage::scheduler_cmd
