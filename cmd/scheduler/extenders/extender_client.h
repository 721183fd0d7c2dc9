// ExtenderClient sends POST requests to one HTTP extender. It never sends the cluster's
// credentials. post() blocks and is thread safe. `clock` and `metrics` must outlive this object.
//
// The error messages and TLS rules follow kube-scheduler v1.36.3: extender.go (send,
// makeTransport).
#pragma once

#include <memory>
#include <stop_token>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/metric_sink.h"
#include "base/status.h"
#include "config/extender_config.h"
#include "k8sclient/transport/http_transport.h"

namespace stowage::scheduler_cmd {

class ExtenderClient {
 public:
  // Reads the files that the configuration names. `field` names the extender in errors.
  static base::Result<std::unique_ptr<ExtenderClient>> open(const config::ExtenderConfig& config,
                                                            const std::string& field,
                                                            base::Clock& clock,
                                                            base::MetricSink& metrics);

  // Announces the metrics of extenders, even if none is configured.
  static void announceMetrics(base::MetricSink& metrics);

  struct Failure {
    std::string message;
    bool unanswered = false;  // No response came, but the request may have reached the extender.
  };
  // Returns the response body if the status is 200. The body is limited to 64 MiB, or to 16 MiB if
  // the extender is nodeCacheCapable.
  tl::expected<std::string, Failure> post(std::string_view verb, std::string body,
                                          const std::stop_token& stop);

  [[nodiscard]] const config::ExtenderConfig& config() const { return config_; }

 private:
  ExtenderClient(config::ExtenderConfig config, std::unique_ptr<k8sclient::HttpTransport> transport,
                 base::Clock& clock, base::MetricSink& metrics)
      : config_(std::move(config)),
        transport_(std::move(transport)),
        clock_(clock),
        metrics_(metrics) {}
  void count(std::string_view verb, const std::string& code, base::Duration took);

  const config::ExtenderConfig config_;
  const std::unique_ptr<k8sclient::HttpTransport> transport_;
  base::Clock& clock_;
  base::MetricSink& metrics_;
};

}  // namespace stowage::scheduler_cmd
