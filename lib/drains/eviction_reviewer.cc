#include "drains/eviction_reviewer.h"

namespace stowage::drains {

base::Counter& holdsCounter(base::MetricSink& metrics) {
  return metrics.counter("stowage_eviction_webhook_holds_total",
                         "Evictions that were held, without their retries.", {});
}

EvictionVerdict EvictionReviewer::review(const kubeapi::PodPtr& pod,
                                         const config::SchedulerConfig& config) {
  using enum EvictionVerdict::Result;
  if (!view_.isClosed(pod->spec.node_name)) return {};
  const snapshot::Snapshot snapshot = view_.snapshotFor(pod);
  const rebalancing::History no_moves;
  const MoveRules rules(snapshot, config, no_moves);
  const auto earlier = recorder_.attemptsOf(*pod);
  EvictionVerdict verdict = reviewEviction(rules, pod, earlier);
  if (verdict.attempts) {
    if (const base::Status recorded = recorder_.record(pod, *verdict.attempts); !recorded.ok()) {
      verdict = {kError, "the scheduler cannot annotate the pod: " + recorded.message()};
    } else if (verdict.attempts->holds > (earlier ? earlier->holds : 0)) {
      holds_.increment();
    }
  }
  if (verdict.result == kHeld || verdict.result == kAllowed) return verdict;
  const kubeapi::ObjectMeta& meta = pod->meta;
  events_.record({true,
                  "NotHeld",
                  "Rebalancing",
                  "Its eviction does not wait for a new pod: " + verdict.message,
                  {meta.ns, meta.name, meta.uid},
                  std::nullopt,
                  meta.resource_version,
                  rebalancing::kRebalancer});
  return verdict;
}

}  // namespace stowage::drains
