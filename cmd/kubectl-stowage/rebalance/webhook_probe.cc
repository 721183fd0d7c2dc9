#include "cmd/kubectl-stowage/rebalance/webhook_probe.h"

#include <fmt/format.h>

#include <vector>

#include "base/text.h"
#include "cmd/kubectl-stowage/json_fields.h"
#include "drains/webhook_self_test.h"

namespace stowage::kubectl {
namespace {

// The test tries several namespaces, because the user may lack the permission to evict in some.
constexpr int kMaxProbedNamespaces = 10;

WebhookProbe runSelfTest(k8sclient::ApiClient& api, std::string_view ns) {
  using enum WebhookProbe::Result;
  using drains::kSelfTestFailed;
  using drains::kSelfTestPod;
  std::vector<std::string> warnings;
  const auto answer = api.create(
      k8sclient::resourcePath({"", "v1", "pods"}, ns, kSelfTestPod, "eviction"),
      fmt::format(R"({{"apiVersion":"policy/v1","kind":"Eviction","metadata":{{"name":"{}"}}}})",
                  kSelfTestPod),
      {.query = {{"dryRun", "All"}}, .warnings = &warnings}, {});
  for (const std::string& warning : warnings) {
    if (warning == drains::kSelfTestPassed) return {kWorks};
    if (warning.starts_with(kSelfTestFailed))
      return {kFails, warning.substr(kSelfTestFailed.size())};
  }
  if (!answer && answer.error().code != base::Code::kNotFound)
    return {kUnknown, answer.error().message};
  return {kFails, fmt::format("a dry-run eviction in namespace {} did not reach it", ns)};
}

// Returns the webhook failure that the scheduler reports in the events of its Lease, or "" if there
// is none. The texts below must match the messages of the scheduler's DegradedFeatures.
std::string reportedWebhookFailure(k8sclient::ApiClient& api, const std::string& ns,
                                   const std::string& lease_name) {
  constexpr std::string_view kDegraded = "cannot use the eviction webhook: ";
  constexpr std::string_view kRestored = "the eviction webhook can be used again";
  const auto lease = api.get(
      k8sclient::resourcePath({"coordination.k8s.io", "v1", "leases"}, ns, lease_name), {}, {});
  const auto events = api.get(
      k8sclient::resourcePath({"", "v1", "events"}, ns),
      {.query = {{"fieldSelector", "involvedObject.kind=Lease,involvedObject.name=" + lease_name}}},
      {});
  // Ignore events from before the current leader acquired the Lease, because a new leader does not
  // report that a failure of the previous leader has ended.
  auto latest = base::parseTime(textAt(parsedJson(lease.value_or("")), "/spec/acquireTime"));
  std::string failure;
  for (const nlohmann::json& event : listAt(parsedJson(events.value_or("")), "/items")) {
    const std::string message = textAt(event, "/message");
    const std::size_t at = message.find(kDegraded);
    auto time = base::parseTime(textAt(event, "/series/lastObservedTime"));
    if (!time) time = base::parseTime(textAt(event, "/eventTime"));
    if (time < latest || (at == std::string::npos && message != kRestored)) continue;
    latest = time;
    failure = at == std::string::npos ? "" : message.substr(at + kDegraded.size());
  }
  return failure;
}

}  // namespace

WebhookProbe probeEvictionWebhook(k8sclient::ApiClient& api,
                                  const snapshot::ClusterObjects& objects, bool all_namespaces,
                                  const std::string& lease_namespace,
                                  const std::string& lease_name) {
  using enum WebhookProbe::Result;
  WebhookProbe probe;
  int probed = 0;
  for (const kubeapi::NamespacePtr& ns : objects.all<kubeapi::Namespace>()) {
    if (!drains::isCoveredByWebhook(*ns, all_namespaces)) continue;
    probe = runSelfTest(api, ns->meta.name.view());
    ++probed;
    if (probe.result != kUnknown || probed == kMaxProbedNamespaces) break;
  }
  if (probe.result != kUnknown || lease_namespace.empty()) return probe;
  const std::string failure = reportedWebhookFailure(api, lease_namespace, lease_name);
  if (failure.empty()) return probe;
  return {kFails, "the scheduler reports: " + failure};
}

}  // namespace stowage::kubectl
