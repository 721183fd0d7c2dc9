// EmulatedVersion: the version of kube-scheduler as which the scheduler decides, with the feature
// gates. It is the version of the API server (server_version.h), unless --emulated-version pins it.
// If the API server emulates an older version, the gates are those of that version.
// For a server outside the supported versions, the nearest supported one holds. Each change is
// logged, recorded as an event, and shown by metrics and /statusz.
// Thread safety: start() and stop() from one owner, look() from one thread; the rest from any.
// Ownership: api, events, clock and metrics outlive it.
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
    std::optional<int> pinned;  // 36 is 1.36; absent: follow the API server
    config::FeatureGates gates;
    // How long only servers of another version must have answered before it is followed.
    base::Duration delay = std::chrono::minutes(5);
  };
  // Called with the features that apply from now on. The first call also signals that the version
  // is known.
  using Apply = std::function<void(const kubeapi::SchedulerFeatures&)>;

  // `api` opens a connection for each call: behind a load balancer, other servers answer, too.
  EmulatedVersion(Settings settings, k8sclient::ApiClient& api, Apply apply, SelfEvents& events,
                  base::Clock& clock, base::MetricSink& metrics);
  ~EmulatedVersion() { stop(); }
  EmulatedVersion(const EmulatedVersion&) = delete;
  EmulatedVersion& operator=(const EmulatedVersion&) = delete;

  // If the version is pinned, it is applied within this call. Else a thread asks the API server.
  void start();
  void stop();
  // Asks the API server now.
  void look(const std::stop_token& stop);

  [[nodiscard]] kubeapi::SchedulerFeatures features() const;
  [[nodiscard]] std::string name() const;  // "1.37"
  // The metric kubernetes_feature_enabled, as kube-scheduler of this version has it.
  static base::MetricFamily gateFamily();
  [[nodiscard]] serving::SeriesFamily gates() const;

 private:
  void follow(const ServerVersion& server);
  void failed(const std::string& why, bool for_good);
  void take(int minor, int binary_minor);

  const Settings settings_;
  k8sclient::ApiClient& api_;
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
