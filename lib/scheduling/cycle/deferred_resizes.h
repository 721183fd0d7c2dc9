// DeferredResizes: preempts pods so that a running pod of our profiles can grow in place. The
// kubelet defers a resize that does not fit, and only the pod's own scheduler preempts for it.
//
// A resize is evaluated at once, and then after each backoff until it fits. The pod then gets the
// condition SchedulerEvaluationCompleted, which the kubelet removes if it still lacks capacity. The
// kubelet does not wait for that condition, so the backoff does not delay a resize that fits.
//
// These pods do not enter the scheduling queue, because they need neither a node nor a binding.
// They need no nomination either, because every scheduler already counts their new requests.
// Single-threaded.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>

#include "scheduling/algorithm/cluster_view.h"
#include "scheduling/cycle/evictions.h"
#include "scheduling/state/context.h"
#include "scheduling/state/status_reporter.h"
#include "scheduling/watched_resources.h"

namespace stowage::scheduling {

class DeferredResizes {
 public:
  DeferredResizes(Context& context, const ClusterView& cluster, StatusReporter& reporter,
                  Evictions& evictions)
      : context_(context), cluster_(cluster), reporter_(reporter), evictions_(evictions) {}

  void onChange(const PodChange& change);
  // Finds the resizes that are ours under the new profiles and feature gates.
  void onReconfiguration();

  // Evaluates the next resize that is due. Returns false if none is.
  bool evaluateOne();
  [[nodiscard]] base::SteadyTime nextTimer() const {
    return by_time_.empty() ? base::SteadyTime::max() : by_time_.begin()->first;
  }

 private:
  struct Resize {
    std::int64_t generation = 0;
    base::SteadyTime due{};
    base::Duration backoff{};
    std::string last_failure = {};
    base::SteadyTime reported_at{};
  };
  // Returns the profile that has to evaluate the pod's resize, if there is one.
  [[nodiscard]] std::optional<std::uint32_t> responsibleProfile(const kubeapi::Pod& pod) const;
  void track(const kubeapi::Pod& pod);
  void forget(const Symbol& uid);
  void evaluate(const CachedPod& pod, std::uint32_t profile, Resize& resize);

  Context& context_;
  const ClusterView& cluster_;
  StatusReporter& reporter_;
  Evictions& evictions_;
  std::unordered_map<Symbol, Resize> resizes_;  // The key is the pod's uid.
  std::set<std::pair<base::SteadyTime, Symbol>> by_time_;
};

}  // namespace stowage::scheduling
