// EmulatedVersion chooses the version of kube-scheduler that the scheduler emulates, and its
// feature gates. It follows the API server (server_version.h), unless --emulated-version pins the
// version. If the API server itself emulates an older version, the gates are those of that version.
// For an unsupported server, the nearest supported version applies. Each change is logged, recorded
// as an event, and shown in metrics and at /statusz.
// Call start() and stop() from one thread, and look() from one thread. The other methods are thread
// safe. The clients, the events, the clock and the metrics must outlive this object.
#pragma once

#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <thread>

#include "base/clock.h"
#include "base/metric_sink.h"
#include "base/mutex.h"
#include "cmd/scheduler/config/server_version.h"
#include "cmd/scheduler/self_events.h"
#include "config/feature_gates.h"
#include "k8sclient/rest/api_client.h"
#include "kubeapi/scheduler_features.h"
#include "serving/metrics_registry.h"

namespace stowage::scheduler_cmd {

class EmulatedVersion {
 public:
  struct Settings {
    // A minor version, such as 36 for 1.36. If it is absent, the scheduler follows the API server.
    std::optional<int> pinned;
    config::FeatureGates gates;
    // The scheduler switches to a new version only after all responses have reported that version
    // for this long.
    base::Duration delay = std::chrono::minutes(5);
  };
  // Called with the features that apply from now on. The first call also signals that the version
  // is known.
  using Apply = std::function<void(const kubeapi::SchedulerFeatures&)>;

  // `unpooled` must open a new connection for each call, so that it reaches all API servers behind
  // a load balancer. That is expensive, so it is used only to confirm a new version.
  EmulatedVersion(Settings settings, k8sclient::ApiClient& api, k8sclient::ApiClient& unpooled,
                  Apply apply, SelfEvents& events, base::Clock& clock, base::MetricSink& metrics);
  ~EmulatedVersion() { stop(); }
  EmulatedVersion(const EmulatedVersion&) = delete;
  EmulatedVersion& operator=(const EmulatedVersion&) = delete;

  // If the version is pinned, this call applies it. Otherwise it starts a thread that polls the API
  // server's version.
  void start();
  void stop();
  // Requests the API server's version once.
  void look(const std::stop_token& stop);

  [[nodiscard]] kubeapi::SchedulerFeatures features() const;
  [[nodiscard]] std::string name() const;  // For example "1.37".
  // Describes the metric kubernetes_feature_enabled, which kube-scheduler also exports.
  static base::MetricFamily gateFamily();
  [[nodiscard]] serving::SeriesFamily gates() const;

 private:
  void follow(const ServerVersion& server);
  void failed(const std::string& why, bool for_good);
  void take(int minor, int binary_minor);

  const Settings settings_;
  k8sclient::ApiClient& api_;
  k8sclient::ApiClient& unpooled_;
  const Apply apply_;
  SelfEvents& events_;
  base::Clock& clock_;
  base::Gauge& emulated_minor_;
  base::Gauge& server_minor_;
  const base::SteadyTime created_;

  VersionChoice choice_;
  bool applied_ = false;
  mutable base::Mutex mutex_;
  kubeapi::SchedulerFeatures features_ GUARDED_BY(mutex_);
  std::jthread thread_;
};

}  // namespace stowage::scheduler_cmd
