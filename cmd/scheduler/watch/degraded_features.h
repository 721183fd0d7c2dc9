// DegradedFeatures: what the scheduler cannot do because the API server refuses to list a resource
// (no permission, or not served). Reported by a line of /readyz?verbose, a metric, and an event
// each time. All other features keep working. A scheduler that loses the permission for pods, nodes
// or namespaces continues with its cache and stays ready: another replica could do no better.
// Thread safe. Ownership: health and events outlive it.
#pragma once

#include <map>
#include <string>

#include "base/metric_sink.h"
#include "base/mutex.h"
#include "cmd/scheduler/self_events.h"
#include "serving/health.h"

namespace stowage::scheduler_cmd {

// The one resource that is listed now and then instead of watched.
inline constexpr const char* kNodeMetrics = "nodes.metrics.k8s.io";
// What only the rebalancer needs.
inline constexpr const char* kControllers = "the controllers of pods";
inline constexpr const char* kRebalancerHistory = "the rebalancer's history";
inline constexpr const char* kPodSelectors = "the selectors of pods";
// What only the eviction webhook needs.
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
    std::string lost;  // what does not work
    // What the scheduler does with the resource, in the two forms that messages need.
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
