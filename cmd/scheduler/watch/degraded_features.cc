#include "cmd/scheduler/watch/degraded_features.h"

#include <tuple>
#include <utility>

#include "scheduling/watched_resources.h"

namespace stowage::scheduler_cmd {
namespace {

std::string lostWithoutWorkloads(const std::string& resource) {
  if (resource == "services") return "pods that share only a Service are not kept apart";
  if (resource == "replicationcontrollers") return "default spreading ignores this kind";
  return "no room is left for stopped node-bound pods of this kind, and default spreading ignores "
         "it";
}

// Returns the feature's name for metrics and health checks, and a description of what does not work
// without the resource.
std::pair<std::string, std::string> featureOf(scheduling::NeededFor needed_for,
                                              const std::string& resource) {
  using enum scheduling::NeededFor;
  switch (needed_for) {
    case kPreemption:
      return {"preemption", "no pod is preempted"};
    case kVolumes:
      return {"volumes-" + resource, "pods with persistent volumes wait"};
    case kDefaultSpreading:
      return {"default-spreading-" + resource, lostWithoutWorkloads(resource)};
    default:
      break;
  }
  return {"scheduling-" + resource,
          "the scheduler sees no changes until list and watch are granted"};
}

}  // namespace

DegradedFeatures::DegradedFeatures(serving::HealthRegistry& health, SelfEvents& events,
                                   base::MetricSink& metrics)
    : health_(health), events_(events) {
  scheduling::forEachWatchedResource([&](const auto& watched) {
    if (scheduling::isOptional(watched.needed_for)) return;
    Feature& feature = by_resource_[watched.plural];
    std::tie(feature.name, feature.lost) = featureOf(watched.needed_for, watched.plural);
  });
  by_resource_[kNodeMetrics] = {"hot-nodes", "no node is avoided for its real usage"};
  by_resource_[kControllers] = {"rebalancing-controllers",
                                "one pod moves at a time, and those of StatefulSets and Jobs stay"};
  by_resource_[kRebalancerHistory] = {
      "rebalancing-history",
      "one pod moves at a time, and a new leader does not know about earlier moves", "write",
      "written"};
  by_resource_[kPodSelectors] = {"start-first", "no new pod starts first"};
  by_resource_[kWebhookSelfTest] = {"eviction-webhook", "evictions do not wait for new pods", "use",
                                    "used", "Testing"};
  by_resource_[kWebhookServer] = {"eviction-webhook-server", "this replica holds no eviction",
                                  "open", "opened", "Serving"};
  by_resource_[kNodeClaims] = {"eviction-webhook-nodeclaims",
                               "holds keep their short limits while Karpenter removes a node"};
  for (auto& [resource, feature] : by_resource_) {
    feature.degraded = &metrics.gauge("stowage_feature_degraded",
                                      "1 if a feature is off because the API server refuses a "
                                      "resource that it needs, or cannot call the eviction webhook",
                                      {{"feature", feature.name}});
    feature.degraded->set(0);
  }
}

void DegradedFeatures::resourceRefused(const std::string& resource, const std::string& why) {
  const auto found = by_resource_.find(resource);
  if (found == by_resource_.end()) return;
  Feature& feature = found->second;
  const base::MutexLock lock(mutex_);
  const bool was_off = !std::exchange(feature.problem, {}).empty();
  feature.degraded->set(why.empty() ? 0 : 1);
  if (why.empty()) {
    health_.clearDegraded(feature.name);
    if (was_off) {
      events_.tell(k8sclient::EventType::kNormal, "FeatureRestored", feature.action,
                   resource + " can be " + feature.participle + " again");
    }
    return;
  }
  feature.problem = feature.lost + ", cannot " + feature.verb + " " + resource + ": " + why;
  health_.setDegraded(feature.name, feature.problem);
  if (!was_off)
    events_.tell(k8sclient::EventType::kWarning, "FeatureDegraded", feature.action,
                 feature.problem);
}

void DegradedFeatures::repeatEvent(const std::string& resource) {
  const Feature& feature = by_resource_.at(resource);
  const base::MutexLock lock(mutex_);
  if (!feature.problem.empty())
    events_.tell(k8sclient::EventType::kWarning, "FeatureDegraded", feature.action,
                 feature.problem);
}

}  // namespace stowage::scheduler_cmd
