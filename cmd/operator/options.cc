#include "cmd/operator/options.h"

#include <fmt/format.h>

#include "base/text.h"
#include "base/version.h"
#include "kubeapi/stowage/hooks.h"

namespace stowage::operator_cmd {

namespace {

constexpr const char* kDescription =
    "An operator for replicated stateful services.\n\n"
    "It reconciles StatefulGroups (stowage.dev/v1alpha1): shards of replicas with stable names, "
    "addresses\n"
    "and volumes that keep their quorum while pods are updated, moved and replaced.";

constexpr const char* kFooter =
    "Examples:\n"
    "  # the API, once per cluster\n"
    "  kubectl apply -f lib/statefulgroup/crd/statefulgroups.stowage.dev.yaml\n"
    "  # a single instance for the cluster of your kubeconfig\n"
    "  stowage-operator --kubeconfig ~/.kube/config --leader-elect=false\n"
    "  # then list the groups\n"
    "  kubectl get statefulgroups --all-namespaces\n\n"
    "Without --kubeconfig: $KUBECONFIG, then ~/.kube/config, then the service account of the pod.\n"
    "A kubeconfig without proxy-url uses HTTPS_PROXY and NO_PROXY, as kubectl does.\n"
    "Exit codes: 0 stopped by a signal, 1 failed or lost the lease, 2 wrong command line or\n"
    "configuration.";

void addLeaseFlags(CLI::App& app, Options& options) {
  app.add_option("--leader-elect-lease-duration-seconds", options.lease_seconds,
                 "how long other replicas wait after the last renewal before they take over")
      ->check(program::wholeNumber(1, 3600))
      ->capture_default_str();
  app.add_option("--leader-elect-renew-deadline-seconds", options.renew_seconds,
                 "how long the leader tries to renew before it exits")
      ->check(program::wholeNumber(1, 3600))
      ->capture_default_str();
  app.add_option("--leader-elect-retry-period-seconds", options.retry_seconds, "time between tries")
      ->check(program::wholeNumber(1, 3600))
      ->capture_default_str();
}

// Applies the same rules as k8sclient::validate(), where kLeaseJitter is 1.2.
bool areLeaseTimes(const Options& options) {
  return options.lease_seconds > options.renew_seconds &&
         options.renew_seconds * 5 > options.retry_seconds * 6;
}

}  // namespace

std::variant<Options, program::EarlyExit> parseOptions(int argc, const char* const* argv) {
  Options options;
  CLI::App app(kDescription, "stowage-operator");
  app.footer(kFooter);
  app.set_version_flag("--version", base::versionLine("stowage-operator"),
                       "print version and commit");
  app.add_option("--namespace", options.ns,
                 "only groups of this namespace (default: of all namespaces)")
      ->check(program::emptyOr(program::namespaceName()));
  app.add_option("--scheduler-name", options.scheduler,
                 "the scheduler of members whose template has no schedulerName; existing pods keep "
                 "theirs")
      ->check(program::objectName())
      ->capture_default_str();
  options.agent_image = fmt::format("stowage:{}", base::version());
  app.add_option("--agent-image", options.agent_image,
                 "the image with stowage-agent for groups that name none; a group keeps its image "
                 "until its next restart (docs/guides/agent.md)")
      ->type_name("IMAGE")
      ->check([](const std::string& text) {
        const bool plain = !text.empty() && text.size() <= 512 &&
                           text.find_first_of(" \t\r\n") == std::string::npos;
        return plain ? "" : "give the name of an image, such as registry.example/stowage:TAG";
      })
      ->capture_default_str();
  app.add_option("--workers", options.workers, "groups that are reconciled in parallel")
      ->check(program::wholeNumber(1, 64))
      ->capture_default_str();
  app.add_option(
         "--resync-period-seconds", options.resync_seconds,
         "every group is reconciled again about this often, also without an event; 0: never")
      ->check(program::wholeNumber(0, 86400))
      ->capture_default_str();
  app.add_option(
         "--hook-service-account", options.hook_service_account,
         "the service account whose tokens the operator shows to agents in pods (default: its "
         "own, if it runs as one; docs/reference/hooks.md)")
      ->type_name("NAMESPACE:NAME")
      ->check([](const std::string& text) {
        return kubeapi::hooks::parseServiceAccount(text) ? ""
                                                         : "\"" + text + "\" is not NAMESPACE:NAME";
      });
  app.add_option("--kube-api-qps", options.qps,
                 "calls per second to the API server, without watches; 0: only the server's API "
                 "Priority and Fairness limits them")
      ->check(program::decimalNumber(0, 100000))
      ->capture_default_str();
  app.add_option("--kube-api-burst", options.burst,
                 "calls in a burst above --kube-api-qps; 0: twice that number")
      ->check(program::wholeNumber(0, 200000))
      ->capture_default_str();
  program::addCommonFlags(app, options, "stowage-operator");
  addLeaseFlags(app, options);
  if (auto early = program::parseCommandLine(app, options, "stowage-operator", argc, argv))
    return *early;
  if (!areLeaseTimes(options)) {
    return program::EarlyExit{
        2,
        "stowage-operator: --leader-elect-lease-duration-seconds must be more than "
        "--leader-elect-renew-deadline-seconds, and that more than 1.2 times "
        "--leader-elect-retry-period-seconds\n"};
  }
  return options;
}

std::string optionsYaml(const Options& options) {
  // Strings are quoted as JSON, because every JSON string is also valid YAML.
  return fmt::format(
      "namespace: {}\nschedulerName: {}\nagentImage: {}\nworkers: {}\nresyncPeriodSeconds: "
      "{}\nhookServiceAccount: "
      "{}\nkubeApiQps: "
      "{}\nkubeApiBurst: {}\n"
      "leaderElect: {}\nleaderElectResourceName: {}\n"
      "leaderElectLeaseDurationSeconds: {}\nleaderElectRenewDeadlineSeconds: {}\n"
      "leaderElectRetryPeriodSeconds: {}\nbindAddress: {}\nsecurePort: {}\n"
      "loggingFormat: {}\nverbosity: {}\n",
      base::jsonString(options.ns), base::jsonString(options.scheduler),
      base::jsonString(options.agent_image), options.workers, options.resync_seconds,
      base::jsonString(options.hook_service_account), options.qps, options.burst,
      options.leader_elect.value_or(true),
      base::jsonString(options.lease_name.value_or("stowage-operator")), options.lease_seconds,
      options.renew_seconds, options.retry_seconds, base::jsonString(options.bind_address),
      options.secure_port, base::jsonString(options.logging_format), options.verbosity);
}

}  // namespace stowage::operator_cmd
