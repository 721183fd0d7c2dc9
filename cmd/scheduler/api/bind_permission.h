// BindPermission asks the API server regularly whether the scheduler may still bind pods. Its Lease
// depends on another role, so it can go on leading without that permission. A standby binds
// nothing, so it has no other way to notice. Thread safe. Its arguments outlive it.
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
