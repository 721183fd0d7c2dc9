#include "cmd/agent/options.h"

#include <algorithm>
#include <limits>
#include <string_view>

#include "base/version.h"

namespace stowage::agent {

namespace {

constexpr const char* kDescription =
    "Answers the hooks of a StatefulGroup with the commands and HTTP requests of its "
    "spec.agent.\n\n"
    "The operator adds the agent to the pods and passes these flags (docs/guides/agent.md).";

constexpr const char* kFooter =
    "Examples:\n"
    "  # in an init container: copy the program to a volume\n"
    "  stowage-agent install /stowage/bin\n"
    "  # in a sidecar with the database's image\n"
    "  /stowage/bin/stowage-agent serve --listen 10.0.0.7:7070\n"
    "  # as the preStop hook, before the container's own\n"
    "  /stowage/bin/stowage-agent pre-stop --timeout-seconds 20 -- pg_ctl stop\n\n"
    "Environment: STOWAGE_NAMESPACE, STOWAGE_POD, STOWAGE_POD_IP, STOWAGE_PEERS_SERVICE,\n"
    "KUBERNETES_SERVICE_HOST, KUBERNETES_SERVICE_PORT.\n"
    "Exit codes: 0 done or stopped by a signal, 1 failed, 2 wrong command line or configuration.";

CLI::App* addMode(CLI::App& app, Options& options, Options::Mode mode, const char* name,
                  const char* description) {
  CLI::App* command = app.add_subcommand(name, description);
  command->fallthrough();
  command->callback([&options, mode] { options.mode = mode; });
  return command;
}

void addFolder(CLI::App& app, const char* name, std::string& folder, const char* help) {
  app.add_option(name, folder, help)->type_name("FOLDER")->capture_default_str();
}

void addServe(CLI::App& app, Options& options) {
  CLI::App* serve = addMode(app, options, Options::Mode::kServe, "serve",
                            "Answers the operator over HTTPS until a signal stops it.");
  serve->add_option("--listen", options.listen, "where to serve HTTPS")
      ->type_name("ADDRESS:PORT")
      ->capture_default_str();
  addFolder(
      *serve, "--api-dir", options.api_dir,
      "directory with token and ca.crt, with which the agent reads the cluster's public keys");
  addFolder(*serve, "--state-dir", options.state_dir,
            "where the agent records the operations that have succeeded");
}

void addPreStop(CLI::App& app, Options& options) {
  CLI::App* pre_stop =
      addMode(app, options, Options::Mode::kPreStop, "pre-stop",
              "Waits until a leader has handed over its role. Then it runs the command after --.");
  pre_stop->add_option("--timeout-seconds", options.timeout_seconds, "maximum time to wait")
      ->check(program::wholeNumber(0, 86400))
      ->capture_default_str();
  pre_stop->add_option("--then-sleep-seconds", options.then_sleep_seconds, "sleep after the wait")
      ->check(program::wholeNumber(0, std::numeric_limits<std::int32_t>::max()));
  pre_stop
      ->add_option("--then-http-get", options.then_http_get,
                   "send a request after the wait: the httpGet of a lifecycle hook")
      ->type_name("JSON");
}

}  // namespace

std::variant<Options, program::EarlyExit> parseOptions(int argc, const char* const* argv) {
  Options options;
  CLI::App app(kDescription, kProgram);
  app.footer(kFooter);
  app.set_version_flag("--version", base::versionLine(kProgram), "print version and commit");
  addFolder(app, "--pod-dir", options.pod_dir,
            "directory with the files agent, operator-account, replicas, role and stopping "
            "(downward API)");
  app.add_option("--logging-format", options.logging_format, "text or json")
      ->check(CLI::IsMember({"text", "json"}))
      ->capture_default_str();
  app.add_option("-v,--v", options.verbosity, "log verbosity: 0 info, 1 and more debug")
      ->check(program::wholeNumber(0, program::kMaxVerbosity))
      ->capture_default_str();
  addMode(app, options, Options::Mode::kInstall, "install", "Copies this program into a folder.")
      ->add_option("folder", options.install_dir, "where to put stowage-agent")
      ->required();
  addServe(app, options);
  addPreStop(app, options);
  // The arguments after "--" are the user's command. They bypass the parser, which would interpret
  // brackets and dashes in them.
  const auto* end = argv + argc;
  const auto* dashes = std::find(argv, end, std::string_view("--"));
  if (dashes != end) options.then_command.assign(dashes + 1, end);
  if (auto early = program::parse(app, kProgram, base::versionLine(kProgram), "flag",
                                  static_cast<int>(dashes - argv), argv)) {
    return *early;
  }
  if (app.get_subcommands().size() != 1)
    return program::wrongCommandLine(kProgram, "give one command: install, serve or pre-stop");
  if (dashes != end && options.mode != Options::Mode::kPreStop)
    return program::wrongCommandLine(kProgram, "only pre-stop takes a command after --");
  return options;
}

}  // namespace stowage::agent
