// RequestMetrics: the rest_client_* families that every Kubernetes client exposes
// (component-base/metrics/prometheus/restclient). Thread safe; handles are looked up once.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <tuple>

#include "base/clock.h"
#include "base/metric_sink.h"
#include "base/mutex.h"
#include "k8sclient/transport/http_transport.h"

namespace stowage::k8sclient {

class RequestMetrics {
 public:
  // `sink` must outlive this.
  explicit RequestMetrics(base::MetricSink& sink);

  // One exchange: `http_status` 0 when there was no answer (label "<error>").
  void request(Method method, const std::string& host, int http_status, base::Duration took);
  // Records the transferred body sizes of a request and its response, in bytes.
  void sizes(Method method, const std::string& host, std::size_t request, std::size_t response);
  void throttled(Method method, const std::string& host, base::Duration waited);
  void retried(Method method, const std::string& host, int http_status);

 private:
  base::MetricSink& sink_;
  base::Mutex mutex_;
  // The cached metrics below carry this host label. They are cleared when the host changes.
  std::string host_ GUARDED_BY(mutex_);
  std::map<std::pair<Method, int>, base::Counter*> requests_ GUARDED_BY(mutex_);
  std::map<std::pair<Method, int>, base::Counter*> retries_ GUARDED_BY(mutex_);
  std::map<Method, base::Histogram*> durations_ GUARDED_BY(mutex_);
  std::map<Method, base::Histogram*> waits_ GUARDED_BY(mutex_);
  std::map<Method, base::Histogram*> request_sizes_ GUARDED_BY(mutex_);
  std::map<Method, base::Histogram*> response_sizes_ GUARDED_BY(mutex_);

  base::Histogram& histogram(std::map<Method, base::Histogram*>& known,
                             const base::MetricFamily& family, Method method,
                             const std::string& host) REQUIRES(mutex_);
  void useHost(const std::string& host) REQUIRES(mutex_);
};

}  // namespace stowage::k8sclient
