#include "cmd/scheduler/config/emulated_version.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/log.h"

namespace stowage::scheduler_cmd {
namespace {

using k8sclient::EventType;
using kubeapi::kNewestSchedulerMinor;
using kubeapi::kOldestSchedulerMinor;

constexpr int kOldestServerMinor = 34;  // The oldest supported version of the API server.
constexpr const char* kVersionAction = "Following";
constexpr const char* kGateMetric = "kubernetes_feature_enabled";
constexpr const char* kGateHelp =
    "1 if a feature gate is on in the version of kube-scheduler that the scheduler emulates";
constexpr base::Duration kLongestPeriod = std::chrono::seconds(10);
constexpr base::Duration kFirstPeriod = std::chrono::seconds(1);
constexpr base::Duration kVersionTimeout = std::chrono::seconds(5);
// How long to wait for /version before scheduling starts with the newest supported version. The
// wait is needed because an API server that has just started briefly refuses even public paths.
constexpr base::Duration kFirstAnswer = std::chrono::seconds(30);

// Returns the polling period. It is short compared to `delay`, so that an API server that still
// runs the old version is unlikely to be missed.
base::Duration periodOf(base::Duration delay) { return std::min(kLongestPeriod, delay / 30); }

std::string versionName(int minor) { return fmt::format("1.{}", minor); }

}  // namespace

EmulatedVersion::EmulatedVersion(Settings settings, k8sclient::ApiClient& api,
                                 k8sclient::ApiClient& unpooled, Apply apply, SelfEvents& events,
                                 base::Clock& clock, base::MetricSink& metrics)
    : settings_(std::move(settings)),
      api_(api),
      unpooled_(unpooled),
      apply_(std::move(apply)),
      events_(events),
      clock_(clock),
      emulated_minor_(metrics.gauge(
          "stowage_emulated_minor_version",
          "Minor version of the kube-scheduler that the scheduler emulates: 37 is 1.37.", {})),
      server_minor_(metrics.gauge("stowage_server_minor_version",
                                  "Minor version of the API server that answered last; 0 if none "
                                  "has, or if --emulated-version is set.",
                                  {})),
      created_(clock.now()),
      choice_(settings_.delay),
      features_(settings_.gates.features(settings_.pinned.value_or(kNewestSchedulerMinor))) {}

void EmulatedVersion::start() {
  if (settings_.pinned) {
    base::log().info("emulating kube-scheduler",
                     {{"version", versionName(*settings_.pinned)}, {"why", "--emulated-version"}});
    take(*settings_.pinned, *settings_.pinned);
    return;
  }
  thread_ = std::jthread([this](const std::stop_token& stop) {
    const base::Duration period = periodOf(settings_.delay);
    do {
      look(stop);
      // Poll more often until the first answer, because scheduling waits for it.
    } while (clock_.sleepFor(choice_.followed() ? period : std::min(period, kFirstPeriod), stop));
  });
}

void EmulatedVersion::stop() {
  thread_.request_stop();
  if (thread_.joinable()) thread_.join();
}

void EmulatedVersion::look(const std::stop_token& stop) {
  k8sclient::CallOptions options;
  options.timeout = kVersionTimeout;
  options.honour_retry_after = false;
  // New connections cost less with this transport.
  options.lane = k8sclient::CallOptions::Lane::kFast;
  const auto answer = (choice_.isChanging() ? unpooled_ : api_).get("/version", options, stop);
  if (stop.stop_requested()) return;
  if (!answer) {
    const int status = answer.error().http_status;
    failed(answer.error().message, status == 404 || status == 405);
    return;
  }
  const auto server = readServerVersion(*answer);
  if (server) {
    follow(*server);
  } else {
    failed(server.error().message(), true);
  }
}

void EmulatedVersion::follow(const ServerVersion& server) {
  server_minor_.set(server.minors.binary);
  const bool first = !choice_.followed();
  if (!choice_.answered(server.minors, clock_.now())) return;
  const int served = server.minors.emulated;
  const int minor = std::clamp(served, kOldestSchedulerMinor, kNewestSchedulerMinor);
  base::log().info("emulating kube-scheduler",
                   {{"version", versionName(minor)}, {"apiServer", server.name}});
  if (minor != served) {
    const std::string note = fmt::format(
        "the API server is {}; the scheduler emulates kube-scheduler 1.{}, the {} version that it "
        "knows",
        server.name, minor, minor < served ? "newest" : "oldest");
    if (minor < served || served < kOldestServerMinor) {
      base::log().warn("unsupported version of Kubernetes", {{"what", note}});
      events_.tell(EventType::kWarning, "KubernetesVersionUnsupported", kVersionAction, note);
    } else {
      base::log().info("old version of Kubernetes", {{"what", note}});
    }
  } else if (!first) {
    events_.tell(EventType::kNormal, "KubernetesVersionChanged", kVersionAction,
                 fmt::format("the API server is {}; the scheduler emulates kube-scheduler 1.{} "
                             "from now on",
                             server.name, minor));
  }
  take(minor, server.minors.binary);
}

// Falls back to the newest supported version. The fallback is not recorded in choice_, so the first
// real answer replaces it without the usual delay.
void EmulatedVersion::failed(const std::string& why, bool for_good) {
  if (applied_ || (!for_good && clock_.now() - created_ < kFirstAnswer)) return;
  const std::string note = fmt::format(
      "cannot read the version of the API server; the scheduler emulates kube-scheduler 1.{}: {}",
      kNewestSchedulerMinor, why);
  base::log().warn("unknown version of Kubernetes", {{"what", note}});
  events_.tell(EventType::kWarning, "KubernetesVersionUnknown", kVersionAction, note);
  take(kNewestSchedulerMinor, kNewestSchedulerMinor);
}

void EmulatedVersion::take(int minor, int binary_minor) {
  const std::vector<std::string> ignored = settings_.gates.ignored(minor);
  for (const std::string& what : ignored) {
    base::log().warn("a feature gate is ignored", {{"what", what}});
  }
  if (!ignored.empty()) {
    events_.tell(EventType::kWarning, "FeatureGateIgnored", kVersionAction,
                 fmt::format("--feature-gates: {}", fmt::join(ignored, "; ")));
  }
  emulated_minor_.set(minor);
  const kubeapi::SchedulerFeatures next = settings_.gates.features(minor, binary_minor);
  {
    const base::MutexLock lock(mutex_);
    features_ = next;
  }
  applied_ = true;
  apply_(next);
}

kubeapi::SchedulerFeatures EmulatedVersion::features() const {
  const base::MutexLock lock(mutex_);
  return features_;
}

std::string EmulatedVersion::name() const { return versionName(features().minor); }

base::MetricFamily EmulatedVersion::gateFamily() {
  return {base::MetricType::kGauge, kGateMetric, kGateHelp, {"name", "stage"}, {}};
}

serving::SeriesFamily EmulatedVersion::gates() const {
  const int minor = features().minor;
  serving::SeriesFamily family;
  family.name = kGateMetric;
  family.help = kGateHelp;
  for (const config::FeatureGate& gate : config::knownFeatureGates()) {
    const auto spec = gate.at(minor);
    if (!spec) continue;
    family.series.push_back(
        {{{"name", std::string(gate.name)}, {"stage", std::string(nameOf(spec->stage))}},
         settings_.gates.enabled(gate, minor) ? 1.0 : 0.0});
  }
  return family;
}

}  // namespace stowage::scheduler_cmd
