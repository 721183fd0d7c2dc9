// KnownFailures: skips pods that would fail because an equal pod has just failed and nothing has
// changed since. So ten thousand waiting replicas do not hold up the pods behind them. A skipped
// pod waits for an event at once. When no pod is due, it gets its condition and event; if the equal
// pod requested less, it gets an attempt of its own, which says what it lacks. Single-threaded.
#pragma once

#include <cstdint>
#include <deque>
#include <string>

#include "base/clock.h"
#include "scheduling/algorithm/cluster_view.h"
#include "scheduling/queue/pod_signature.h"
#include "scheduling/state/context.h"
#include "scheduling/state/status_reporter.h"

namespace stowage::scheduling {

class KnownFailures {
 public:
  KnownFailures(Context& context, const ClusterView& cluster, StatusReporter& reporter)
      : context_(context), cluster_(cluster), reporter_(reporter) {}

  // If the popped pod is known to fail, marks it as unschedulable and returns true.
  bool rejectIfKnown(QueuedPod& entry);
  // The pod was tried, and no node takes it. Call this before anything else changes.
  void failed(QueuedPod& entry, const std::string& message, PluginSet unschedulable_plugins);

  // Reports why skipped pods wait. Returns a skipped pod that needs its own attempt to get a
  // message, or null. Call this when no pod is due.
  QueuedPod* nextOwed();
  // nextOwed() has more to do now.
  [[nodiscard]] bool owesMore() const {
    return !owed_.empty() && retry_at_ <= context_.clock.now();
  }
  // When nextOwed() has something to do.
  [[nodiscard]] base::SteadyTime nextTimer() const {
    return owed_.empty() ? base::SteadyTime::max() : retry_at_;
  }

 private:
  [[nodiscard]] bool isPlain(const QueuedPod& entry) const;
  [[nodiscard]] std::uint64_t version() const;
  PodSignature::Known knownOf(QueuedPod& entry);
  [[nodiscard]] bool fitsNowhere(const QueuedPod& entry) const;
  void report(QueuedPod& entry);

  Context& context_;
  const ClusterView& cluster_;
  StatusReporter& reporter_;
  PodSignatures signatures_;
  std::deque<Symbol> owed_;  // uids, in the order of the queue
  base::SteadyTime retry_at_{};
};

}  // namespace stowage::scheduling
