// BindPermission periodically asks the API server whether the scheduler may still bind pods. The
// Lease does not reveal a loss of that permission: a different RBAC role grants access to the
// Lease, so the leader would keep renewing it and a standby would notice nothing. It is thread
// safe. The constructor's arguments must outlive it.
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
  // Sends one SelfSubjectAccessReview. A failed request is ignored, because leader election already
  // detects a lost connection.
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
