#include "cmd/scheduler/evictions/eviction_webhook.h"

#include <utility>

#include "base/log.h"
#include "cmd/scheduler/evictions/self_test.h"

namespace stowage::scheduler_cmd {
namespace {

// The event of a failed self-test is repeated before it expires, because `kubectl stowage check`
// reads it.
constexpr base::Duration kSelfTestEventRefresh = std::chrono::minutes(30);

base::MetricFamily webhookCertificateFamily() {
  return {base::MetricType::kGauge,
          "stowage_eviction_webhook_certificate_not_after_seconds",
          "Expiry of the eviction webhook's certificate, in seconds since 1970.",
          {},
          {}};
}

serving::ServingOptions webhookServingOptions(const Options& options) {
  serving::ServingOptions serving;
  serving.bind_address = options.bind_address;
  serving.port = static_cast<std::uint16_t>(options.eviction_webhook_port);
  serving.tls_cert_file = options.eviction_webhook_cert_dir + "/tls.crt";
  serving.tls_key_file = options.eviction_webhook_cert_dir + "/tls.key";
  serving.tls13_only = options.tls_min_version == "VersionTLS13";
  serving.flags.port = "--eviction-webhook-port";
  serving.flags.cert = serving.flags.key = "--eviction-webhook-cert-dir";
  serving.limits.puts = false;
  // An AdmissionReview has about one KiB, plus the names of the user's groups.
  serving.limits.post_bytes = std::size_t{256} * 1024;
  // The limits are high, because a drain evicts all pods of a node at once, each eviction makes two
  // calls, and the API server allows an eviction if the calls are dropped. The sum of both limits
  // stays below the usual limit of 1024 open files.
  serving.limits.waiting_requests = serving.limits.open_connections = 448;
  serving.limits.request_time = serving.limits.answer_time = std::chrono::seconds(5);
  return serving;
}

}  // namespace

void EvictionWebhook::announceMetrics(base::MetricSink& metrics) {
  const EvictionMetrics registered(metrics);
  const drains::HoldMetrics of_holds(metrics);
  metrics.announce(webhookCertificateFamily());
}

EvictionWebhook::EvictionWebhook(const Options& options, Dependencies dependencies)
    : deps_(std::move(dependencies)),
      caches_(deps_.api, deps_.watches, deps_.controllers, deps_.node_claims),
      reviewer_(caches_, deps_.clock, deps_.events, deps_.metrics),
      handler_(caches_, reviewer_, deps_.clock, deps_.metrics),
      dropped_calls_(deps_.metrics),
      server_(webhookServingOptions(options), deps_.health, deps_.reviewer, deps_.clock,
              dropped_calls_) {
  server_.handleOpenPost("/evictions", [this](const serving::HttpCall& call) {
    return handler_.answer(call.body, *deps_.config());
  });
  server_.handleOpenPost("/evictions/backup", [this](const serving::HttpCall& call) {
    return handler_.answerBackup(call.body, *deps_.config());
  });
  caches_.addPodHandler(*this);
  // The replica is not ready until its caches have synced, because it would allow every eviction. A
  // missing permission does not make it unready: that affects all replicas alike, and the self-test
  // reports it.
  deps_.health.add("eviction-webhook-sync", serving::HealthGroup::kReadyz, [this] {
    const base::Status status = caches_.status();
    return status.code() == base::Code::kForbidden ? base::Status() : status;
  });
  deps_.works = true;
  keepServing();
  recording_ =
      std::jthread([this](const std::stop_token& stop) { reviewer_.recorder().run(stop); });
  supervising_ = std::jthread([this](const std::stop_token& stop) { supervise(stop); });
}

void EvictionWebhook::stop() {
  supervising_ = {};
  server_.stop();
  recording_ = {};
  deps_.node_claims.stop();
}

void EvictionWebhook::onUpdate(const kubeapi::PodPtr& before, const kubeapi::PodPtr& after) {
  if (before->meta.uid == after->meta.uid)
    reviewer_.observe(before, *after, *deps_.config(), deps_.leads);
}

// Starts the server unless it is already listening. This is retried, because cert-manager may issue
// the certificate only after the scheduler has started.
void EvictionWebhook::keepServing() {
  if (server_.port() == 0) {
    const base::Status started = server_.start();
    deps_.degraded.resourceRefused(kWebhookServer, started.message());
    if (!started.ok()) return;
    base::log().info("the eviction webhook is listening", {{"port", server_.port()}});
  }
  const base::MetricFamily family = webhookCertificateFamily();
  deps_.metrics.gauge(family.name, family.help, {})
      .set(std::chrono::duration<double>(server_.certificateExpiry().time_since_epoch()).count());
}

void EvictionWebhook::supervise(const std::stop_token& stop) {
  WebhookSelfTest self_test(deps_.api);
  base::SteadyTime next_test{};
  base::SteadyTime next_event{};
  while (deps_.clock.sleepFor(std::chrono::seconds(1), stop)) {
    keepServing();
    if (!deps_.node_claims.hasStarted() && caches_.hasKarpenterNodes()) deps_.node_claims.start();
    reviewer_.forgetEndedDrains(*deps_.config());
    if (!deps_.leads) continue;
    reviewer_.reportOutagesOfHandover(*deps_.config());
    if (deps_.clock.now() < next_test) continue;
    std::vector<std::string> namespaces;
    if (const auto config = deps_.config(); config->start_first.enabled)
      namespaces = caches_.protectedNamespaces(config->all_namespaces);
    const base::Duration pause = self_test.run(namespaces, stop);
    next_test = deps_.clock.now() + pause;
    deps_.works = self_test.problem().empty();
    deps_.degraded.resourceRefused(kWebhookSelfTest, self_test.problem());
    if (deps_.clock.now() < next_event) continue;
    deps_.degraded.repeatEvent(kWebhookSelfTest);
    next_event = deps_.clock.now() + kSelfTestEventRefresh;
  }
}

}  // namespace stowage::scheduler_cmd
