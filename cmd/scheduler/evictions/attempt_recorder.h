// AttemptRecorder writes eviction attempts to their pods in the background, so that the webhook's
// answer never waits for the API server. It also remembers them, so that neither a late watch nor
// an edit of the annotation extends a hold. Thread safe. The client and the clock outlive it.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "base/mutex.h"
#include "base/wakeup.h"
#include "k8sclient/rest/api_client.h"
#include "rebalancing/eviction_attempts.h"

namespace stowage::scheduler_cmd {

class AttemptRecorder {
 public:
  using IsOnClosedNode = std::function<bool(const kubeapi::Pod&)>;

  AttemptRecorder(k8sclient::ApiClient& api, base::Clock& clock, IsOnClosedNode is_on_closed_node)
      : api_(api),
        clock_(clock),
        is_on_closed_node_(std::move(is_on_closed_node)),
        wakeup_(clock) {}

  [[nodiscard]] std::optional<rebalancing::EvictionAttempts> attemptsOf(
      const kubeapi::Pod& pod) const;
  // Fails if the API server has refused an earlier write, so that the leader knows nothing of the
  // attempts.
  base::Status record(const kubeapi::PodPtr& pod, const rebalancing::EvictionAttempts& attempts);

  // Sends the writes that are due, and forgets the pods whose drains have ended.
  void flush(const std::stop_token& stop);
  // Calls flush() whenever there is work, until `stop`.
  void run(const std::stop_token& stop);

 private:
  struct Entry {
    kubeapi::PodPtr pod;
    rebalancing::EvictionAttempts attempts;
    bool needs_write = false;
    base::SteadyTime next_write{};
    base::Status last_write;
  };
  std::vector<Entry> takeDueWrites();
  base::Status write(const Entry& entry, const std::stop_token& stop);

  k8sclient::ApiClient& api_;
  base::Clock& clock_;
  const IsOnClosedNode is_on_closed_node_;
  base::Wakeup wakeup_;
  mutable base::Mutex mutex_;
  std::map<base::Symbol, Entry> entries_ GUARDED_BY(mutex_);  // The key is the pod's UID.
};

}  // namespace stowage::scheduler_cmd
