// AttemptRecorder writes eviction attempts to their pods in the background, so that the webhook's
// answer never waits for the API server. It also remembers them, so that neither a late watch nor
// an edit of the annotation extends a hold. Thread safe. Its arguments outlive it.
#pragma once

#include <map>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "base/mutex.h"
#include "base/wakeup.h"
#include "drains/eviction_attempts.h"
#include "drains/webhook_view.h"

namespace stowage::drains {

class AttemptRecorder {
 public:
  AttemptRecorder(WebhookCluster& cluster, const WebhookView& view, base::Clock& clock)
      : cluster_(cluster), view_(view), clock_(clock), wakeup_(clock) {}

  [[nodiscard]] std::optional<EvictionAttempts> attemptsOf(const kubeapi::Pod& pod) const;
  // Fails if the API server has refused an earlier write, so that the leader knows nothing of the
  // attempts. Temporary errors are retried instead.
  base::Status record(const kubeapi::PodPtr& pod, const EvictionAttempts& attempts);

  // Call this while startFirst is off, because the leader then removes the annotations.
  void clear();
  // Sends the writes that are due, and forgets the pods whose drains have ended.
  void flush(const std::stop_token& stop);
  // Calls flush() whenever there is work, until `stop`.
  void run(const std::stop_token& stop);

 private:
  struct Entry {
    kubeapi::PodPtr pod;
    EvictionAttempts attempts;
    bool needs_write = false;
    base::SteadyTime next_write{};
    base::Status last_write;
  };
  std::vector<Entry> takeDueWrites();
  base::Status write(const Entry& entry, const std::stop_token& stop);

  WebhookCluster& cluster_;
  const WebhookView& view_;
  base::Clock& clock_;
  base::Wakeup wakeup_;
  mutable base::Mutex mutex_;
  std::map<base::Symbol, Entry> entries_ GUARDED_BY(mutex_);  // The key is the pod's UID.
};

}  // namespace stowage::drains
