// BindPermission regularly asks the API server whether the scheduler may still bind pods. Without
// this check, a leader could keep its Lease, which another role covers, and a standby would never
// notice the loss. Thread safe. The constructor's arguments must outlive it.
#pragma once

#include <atomic>
#include <thread>

#include "base/clock.h"
#include "k8sclient/rest/api_client.h"

namespace stowage::scheduler_cmd {

class BindPermission {
 public:
  BindPermission(k8sclient::ApiClient& api, base::Clock& clock) : api_(api), clock_(clock) {}

  void start();
  // Asks once. A request that fails changes nothing, because the Lease reveals a lost connection.
  void ask(const std::stop_token& stop = {});
  // Fails after several refusals in a row.
  [[nodiscard]] base::Status check() const;

 private:
  k8sclient::ApiClient& api_;
  base::Clock& clock_;
  std::atomic<int> refusals_{0};
  std::jthread thread_;
};

}  // namespace stowage::scheduler_cmd
