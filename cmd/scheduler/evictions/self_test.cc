#include "cmd/scheduler/evictions/self_test.h"

#include <fmt/format.h>

#include <optional>
#include <vector>

#include "rebalancing/webhook_self_test.h"

namespace stowage::scheduler_cmd {
namespace {

constexpr base::Duration kSelfTestInterval = std::chrono::seconds(30);
constexpr base::Duration kSelfTestRetry = std::chrono::seconds(3);
// A single test can fail while a replica restarts.
constexpr int kFailuresToReport = 3;

// Returns "" if the webhook works, and nullopt if the API server itself did not answer.
std::optional<std::string> probeWebhook(k8sclient::ApiClient& api, const std::string& ns,
                                        const std::stop_token& stop) {
  using rebalancing::kSelfTestFailed;
  using rebalancing::kSelfTestPod;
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
    if (warning == rebalancing::kSelfTestPassed) return "";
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
  const std::optional<std::string> failure =
      namespaces.empty() ? "" : probeWebhook(api_, namespaces[passed_ % namespaces.size()], stop);
  if (!failure) return kSelfTestRetry;
  if (!failure->empty()) {
    if (++failures_in_a_row_ >= kFailuresToReport) problem_ = *failure;
    return kSelfTestRetry;
  }
  ++passed_;
  failures_in_a_row_ = 0;
  problem_.clear();
  return namespaces.empty() ? kSelfTestRetry : kSelfTestInterval;
}

}  // namespace stowage::scheduler_cmd
