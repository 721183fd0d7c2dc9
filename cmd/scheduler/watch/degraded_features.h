// DegradedFeatures tracks the features that are unavailable because the API server forbids or does
// not serve a resource. It reports each in /readyz?verbose, in a metric and in an event. All other
// features keep working. If the scheduler loses access to pods, nodes or namespaces, it continues
// with its cache and stays ready, because another replica would have the same problem.
// Thread safe. The health registry and the events must outlive it.
#pragma once

#include <map>
#include <string>

#include "base/metric_sink.h"
#include "base/mutex.h"
#include "cmd/scheduler/self_events.h"
#include "serving/health.h"

namespace stowage::scheduler_cmd {

// This is the only resource that is polled instead of watched.
inline constexpr const char* kNodeMetrics = "nodes.metrics.k8s.io";
// Only the rebalancer needs these.
inline constexpr const char* kControllers = "the controllers of pods";
inline constexpr const char* kRebalancerHistory = "the rebalancer's history";
inline constexpr const char* kPodSelectors = "the selectors of pods";
// Only the eviction webhook needs these.
inline constexpr const char* kWebhookSelfTest = "the eviction webhook";
inline constexpr const char* kWebhookServer = "the port of the eviction webhook";
inline constexpr const char* kNodeClaims = "nodeclaims.karpenter.sh";

class DegradedFeatures {
 public:
  DegradedFeatures(serving::HealthRegistry& health, SelfEvents& events, base::MetricSink& metrics);

  // Records why the API server refuses `resource`, a plural name. An empty `why` means that it is
  // allowed again.
  void resourceRefused(const std::string& resource, const std::string& why);
  // Records the event again if the resource is still refused, because events expire after an hour.
  void repeatEvent(const std::string& resource);

 private:
  struct Feature {
    std::string name;
    std::string lost;  // Describes what does not work without the resource.
    // The verb for error messages, as in "cannot read", and its participle, as in "can be read
    // again".
    const char* verb = "read";
    const char* participle = "read";
    // Events with the same reason and action are merged, and keep only the first text.
    const char* action = "Watching";
    base::Gauge* degraded = nullptr;
    std::string problem = {};  // It is empty while the feature works, and guarded by mutex_.
  };

  serving::HealthRegistry& health_;
  SelfEvents& events_;
  base::Mutex mutex_;
  std::map<std::string, Feature> by_resource_;
};

}  // namespace stowage::scheduler_cmd
