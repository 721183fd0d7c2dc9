#include "cmd/scheduler/evictions/self_test.h"

#include <fmt/format.h>

#include <optional>
#include <vector>

#include "drains/webhook_self_test.h"

namespace stowage::scheduler_cmd {
namespace {

constexpr base::Duration kSelfTestInterval = std::chrono::seconds(30);
constexpr base::Duration kSelfTestRetry = std::chrono::seconds(3);
// A single test can fail while a replica restarts.
constexpr int kFailuresToReport = 3;
// After a failure, this many requests in a row must pass. If the API server reaches only one of two
// replicas, half of the requests still pass. That does not protect a pod, because a drain retries
// its eviction until one attempt misses the webhook.
constexpr int kProbesAfterFailure = 12;

// Returns "" if the webhook works, and nullopt if the API server itself did not answer.
std::optional<std::string> probeWebhook(k8sclient::ApiClient& api, const std::string& ns,
                                        const std::stop_token& stop) {
  using drains::kSelfTestFailed;
  using drains::kSelfTestPod;
  std::vector<std::string> warnings;
  const k8sclient::CallOptions options{.query = {{"dryRun", "All"}}, .warnings = &warnings};
  const std::string body =
      fmt::format(R"({{"apiVersion":"policy/v1","kind":"Eviction","metadata":{{"name":"{}"}},)"
                  R"("deleteOptions":{{"dryRun":["All"]}}}})",
                  kSelfTestPod);
  const auto answer =
      api.create(k8sclient::resourcePath({"", "v1", "pods"}, ns, kSelfTestPod, "eviction"), body,
                 options, stop);
  for (const std::string& warning : warnings) {
    if (warning == drains::kSelfTestPassed) return "";
    if (warning.starts_with(kSelfTestFailed)) return warning.substr(kSelfTestFailed.size());
  }
  if (!answer && answer.error().http_status == 0) return std::nullopt;
  if (!answer && answer.error().code != base::Code::kNotFound)
    return fmt::format("a dry-run eviction in namespace {} was refused: {}", ns,
                       answer.error().message);
  return fmt::format(
      "a dry-run eviction in namespace {} did not reach it; check its "
      "ValidatingWebhookConfiguration, its certificate, and that the API server can connect to its "
      "port",
      ns);
}

}  // namespace

base::Duration WebhookSelfTest::run(std::span<const std::string> namespaces,
                                    const std::stop_token& stop) {
  std::optional<std::string> failure = "";
  const int probes = failures_ > 0 ? kProbesAfterFailure : 1;
  for (int sent = 0; sent < probes && failure && failure->empty() && !namespaces.empty(); ++sent)
    failure = probeWebhook(api_, namespaces[next_namespace_ % namespaces.size()], stop);
  if (!failure) return kSelfTestRetry;
  if (!failure->empty()) {
    if (++failures_ >= kFailuresToReport) problem_ = *failure;
    return kSelfTestRetry;
  }
  ++next_namespace_;
  failures_ = 0;
  problem_.clear();
  return namespaces.empty() ? kSelfTestRetry : kSelfTestInterval;
}

}  // namespace stowage::scheduler_cmd
