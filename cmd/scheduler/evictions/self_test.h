// The API server silently ignores a webhook that it cannot reach. WebhookSelfTest notices that by
// sending dry-run evictions (drains/webhook_self_test.h). Not thread safe. The client outlives
// it.
#pragma once

#include <cstddef>
#include <span>
#include <stop_token>
#include <string>

#include "k8sclient/rest/api_client.h"

namespace stowage::scheduler_cmd {

class WebhookSelfTest {
 public:
  explicit WebhookSelfTest(k8sclient::ApiClient& api) : api_(api) {}

  // Tests one of the namespaces, and returns the time until the next test. The namespaces are
  // tested in rotation, because a cloud provider or an administrator may have narrowed the
  // webhook's namespace selector.
  base::Duration run(std::span<const std::string> namespaces, const std::stop_token& stop);
  // Returns "" unless several tests have failed.
  [[nodiscard]] const std::string& problem() const { return problem_; }

 private:
  k8sclient::ApiClient& api_;
  std::size_t next_namespace_ = 0;
  int failures_ = 0;  // The number of failed tests since the last successful one.
  std::string problem_;
};

}  // namespace stowage::scheduler_cmd
